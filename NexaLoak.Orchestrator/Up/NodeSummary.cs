using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Up;

/// <summary>What identifies a node in its <c>nexaloak.json</c>. The address is its first one.</summary>
internal sealed record NodeSummary(string Cluster, string Name, IPAddress Address, string Domain)
{
    /// <summary>The Raft ID that the fleet has bound to its key. Unlike a name or an address, it never passes to another server.</summary>
    public ulong? RaftId { get; init; }

    /// <summary>Its <c>vpn.port</c>; <c>null</c> for the default.</summary>
    public int? VpnPort { get; init; }

    /// <summary>Reads a configuration.</summary>
    /// <param name="file">Where it is, for messages.</param>
    /// <param name="text">Its content.</param>
    /// <exception cref="OperatorException">It is not valid.</exception>
    public static NodeSummary Parse(string file, string text)
    {
        ConfigurationSource source = ConfigurationSource.Parse(file, text, "Correct the file.");
        var root = new SettingsSection(source, source.Root, "$");
        return new NodeSummary(root.Text("cluster"), root.Text("node"), root.Address("address"), root.Section("dns").Domain("domain"))
        {
            RaftId = IdOf(source.Root, root.Text("node")),
            VpnPort =
                (JsonObject.Create(source.Root)!["vpn"] as JsonObject)?["port"] is JsonValue value && value.TryGetValue(out int port)
                    ? port
                    : null,
        };
    }

    private static ulong? IdOf(JsonElement root, string name) =>
        (JsonObject.Create(root)!["members"] as JsonArray)
            ?.OfType<JsonObject>()
            .FirstOrDefault(member => $"{member["name"]}" == name)
            ?["id"]
            is JsonValue value
        && value.TryGetValue(out ulong id)
            ? id
            : null;
}
