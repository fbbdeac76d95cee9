using System.Text.Json;

namespace Raft.Jepsen.Running.Clients;

/// <summary>A node's view of itself.</summary>
internal sealed record NodeReport(ulong Node, string Role, ulong Term, ulong Leader)
{
    /// <summary>Highest index known to be committed.</summary>
    public ulong Commit { get; init; }

    /// <summary>Highest index that is applied.</summary>
    public ulong Applied { get; init; }

    /// <summary>Index of the last entry in the log.</summary>
    public ulong Last { get; init; }

    /// <summary>The last entry in the newest snapshot.</summary>
    public ulong Snapshot { get; init; }

    /// <summary>Members that vote.</summary>
    public IReadOnlyList<ulong> Voters { get; init; } = [];

    /// <summary>Index of the entry that brought the members.</summary>
    public ulong ConfigurationIndex { get; init; }

    /// <summary>A change of the voters is under way.</summary>
    public bool IsJoint { get; init; }

    /// <summary>The node is ready, has the cluster's ID, and knows of no member that lost data.</summary>
    public bool IsSettled { get; init; }

    /// <summary>Why the node's state differs from the others', or from its own before a restart; <c>null</c> if it does not.</summary>
    public string? Divergence { get; init; }

    /// <summary>Hash of the state, once <see cref="Convergence"/> has asked a test node for it.</summary>
    public string? Hash { get; init; }

    public bool IsLeader => Role == "leader";

    /// <summary>Reads the response of the admin route for the status; <c>null</c> if it is something else.</summary>
    public static NodeReport? Read(byte[] response)
    {
        try
        {
            return Read(JsonElement.Parse(response));
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    private static NodeReport Read(JsonElement status)
    {
        JsonElement members = status.GetProperty("configuration");
        ulong leader = Text("leader") is null ? 0 : Number("leader");
        return new NodeReport(Number("id"), Text("role")!, Number("term"), leader)
        {
            Commit = Number("commitIndex"),
            Applied = Number("appliedIndex"),
            Last = Number("lastIndex"),
            Snapshot = Number("snapshotIndex"),
            Voters = Nodes(members, "voters"),
            ConfigurationIndex = Number("configurationIndex"),
            IsJoint = Nodes(members, "votersOutgoing").Length > 0,
            IsSettled = Flag("isReady") && Text("clusterIdentity") is not null && Nodes(status, "rejoiningMembers").Length == 0,
            Divergence = Flag("isStateDiverged") || Flag("isStateDisputed") ? Text("healthReason") : null,
        };

        ulong Number(string name) => status.GetProperty(name).GetUInt64();
        bool Flag(string name) => status.GetProperty(name).GetBoolean();
        string? Text(string name) => status.GetProperty(name) is { ValueKind: not JsonValueKind.Null } value ? value.ToString() : null;
    }

    private static ulong[] Nodes(JsonElement report, string name) => [.. report.GetProperty(name).EnumerateArray().Select(node => node.GetUInt64())];
}
