using System.Text.Json;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>What <c>nexaloak mesh --json</c> says.</summary>
internal static class MeshReport
{
    /// <summary>What keeps servers out of the mesh.</summary>
    public static IEnumerable<string> TroublesOf(JsonElement mesh) => ServersOf(mesh).Select(server => server.GetProperty("trouble").GetString() ?? "").Where(trouble => trouble.Length > 0);

    /// <summary>Waits until all servers reach each other, and use the newest routes.</summary>
    public static async Task ExpectWholeAsync(NetworkServer asked, TimeSpan limit, CancellationToken cancellationToken)
    {
        JsonElement? last = await Polling.UntilAsync(
            () => NetworkFleet.AskAsync(asked, "mesh", cancellationToken), IsWhole, limit, cancellationToken, intervalMs: 100);
        if (!IsWhole(last))
        {
            throw new DemoException($"Not all servers reach each other. {string.Join(' ', last is { } mesh ? TroublesOf(mesh) : [])}");
        }
    }

    /// <summary>Whether all servers go by the newest ways.</summary>
    public static bool IsCurrent(JsonElement mesh) => ServersOf(mesh).All(server => server.GetProperty("current").GetBoolean());

    private static bool IsWhole(JsonElement? answer) => answer is { } mesh && IsCurrent(mesh) && ServersOf(mesh)
        .SelectMany(server => server.GetProperty("links").EnumerateArray())
        .All(link => link.GetProperty("ms").ValueKind == JsonValueKind.Number);

    private static JsonElement.ArrayEnumerator ServersOf(JsonElement mesh) => mesh.GetProperty("servers").EnumerateArray();
}
