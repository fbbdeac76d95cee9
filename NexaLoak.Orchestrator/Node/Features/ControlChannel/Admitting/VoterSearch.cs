using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Admitting;

/// <summary>Finds the voters from the operator's machine, which has only the directory that <c>nexaloak node init</c> wrote.</summary>
internal static class VoterSearch
{
    /// <summary>
    /// The fleet ports that the configurations below a directory name, and after them those at the <see cref="MeetingPlace"/>. DNS is
    /// queried only when the caller has gone through the first ones.
    /// </summary>
    public static async IAsyncEnumerable<IPEndPoint> FindAsync(
        string directory,
        string? mainName,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        JsonElement[] configurations = Directory.Exists(directory)
            ?
            [
                .. Directory
                    .EnumerateFiles(directory, FleetFolder.ConfigurationFile, SearchOption.AllDirectories)
                    .Select(file => ConfigurationSource.Read(file).Root),
            ]
            : [];
        IPEndPoint[] configured = [.. configurations.SelectMany(FleetPorts).Distinct()];
        foreach (IPEndPoint voter in configured)
        {
            yield return voter;
        }

        if (configurations.Select(root => Field(root, "dns")).FirstOrDefault(dns => Text(dns, "zone").Length > 0) is not { } section)
        {
            yield break;
        }

        string[] names = mainName is null ? [] : [mainName];
        string zone = Text(section, "zone").Trim();
        var place = new MeetingPlace(Path.Combine(directory, "ca.crt"), zone, EndPoint(section, "resolver"), () => names);
        IReadOnlyList<KnownVoter> published = await place.FindAsync(cancellationToken);
        foreach (IPEndPoint voter in published.Select(voter => voter.Place).Except(configured))
        {
            yield return voter;
        }
    }

    private static IEnumerable<IPEndPoint> FleetPorts(JsonElement root) =>
        Field(root, "members") is { ValueKind: JsonValueKind.Array } members
            ? members.EnumerateArray().Select(member => EndPoint(member, "fleet")).OfType<IPEndPoint>()
            : [];

    private static IPEndPoint? EndPoint(JsonElement parent, string key) =>
        IPEndPoint.TryParse(Text(parent, key), out IPEndPoint? endPoint) ? endPoint : null;

    private static string Text(JsonElement? parent, string key) => Field(parent, key)?.ToString() ?? "";

    private static JsonElement? Field(JsonElement? parent, string key) =>
        parent is { ValueKind: JsonValueKind.Object } section && section.TryGetProperty(key, out JsonElement value) ? value : null;
}
