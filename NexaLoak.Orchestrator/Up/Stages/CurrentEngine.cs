using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>The fleet's VPN engine.</summary>
/// <param name="Name">Such as "Xray 26.7.28"; empty while there is none.</param>
/// <param name="IsDistributed">Whether the fleet sends it to its servers. Otherwise each needs its own.</param>
internal sealed record CurrentEngine(string Name, bool IsDistributed)
{
    /// <summary>Whether it is Xray.</summary>
    public bool IsXray => Name.StartsWith("Xray", StringComparison.Ordinal);

    /// <summary>The version of its release, such as "26.7.28".</summary>
    public string Version => EngineBuild.ReleaseOf(Name).Split(' ')[^1];

    /// <summary>Asks a voter.</summary>
    public static async Task<CurrentEngine> ReadAsync(ServerConnection voter, CancellationToken cancellationToken)
    {
        JsonNode engine = await voter.AskJsonAsync(["vpn", "engine"], cancellationToken);
        string name = (string?)(engine["requested"] ?? engine["name"]) ?? "";
        return new CurrentEngine(name, engine["files"]!.AsArray().Any(file => (string?)file!["name"] == name));
    }
}
