using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api;

/// <summary>What a node tells about itself and, as far as it knows, about the fleet: the answer of <c>GET /api/v1/status</c>.</summary>
internal sealed record NodeStatus
{
    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>The node's name.</summary>
    public required string Node { get; init; }

    /// <summary>The program's version.</summary>
    public required string Version { get; init; }

    /// <summary>Time since the node started, in seconds.</summary>
    public required double UptimeSeconds { get; init; }

    /// <summary>Its part in the cluster: <c>follower</c>, <c>preCandidate</c>, <c>candidate</c>, <c>leader</c>, or <c>exit</c> for one without a vote.</summary>
    public required string Role { get; init; }

    /// <summary>Whether it has caught up and can answer: what <c>/readyz</c> tells.</summary>
    public bool Ready { get; init; }

    /// <summary>What is wrong with it or needs time, in words; <c>null</c> while all is well.</summary>
    public string? Trouble { get; init; }

    /// <summary>Its Raft term.</summary>
    public required ulong Term { get; init; }

    /// <summary>Name of the leader it follows; <c>null</c> while it knows of none.</summary>
    public required string? Leader { get; init; }

    /// <summary>Index of its last log entry.</summary>
    public required ulong LastIndex { get; init; }

    /// <summary>Highest index it knows to be committed.</summary>
    public required ulong CommitIndex { get; init; }

    /// <summary>Highest index that its state machine has worked through.</summary>
    public required ulong AppliedIndex { get; init; }

    /// <summary>Index up to which its log is given up: a snapshot stands for it.</summary>
    public ulong BaseIndex { get; init; }

    /// <summary>The last entry in its newest snapshot; 0 before the first.</summary>
    public ulong SnapshotIndex { get; init; }

    /// <summary>The replicated state that the rest of the answer was read from.</summary>
    public required StateStatus State { get; init; }

    /// <summary>Every registered node, by name.</summary>
    public required IReadOnlyList<FleetNodeStatus> Nodes { get; init; }

    /// <summary>The domain, as the leader last recorded it.</summary>
    public required DomainReport Domain { get; init; }

    /// <summary>Operations on the domain, the newest last: unfinished ones and some that are done.</summary>
    public required IReadOnlyList<OperationStatus> Operations { get; init; }

    /// <summary>Who has to act, and why; <c>null</c> from versions that do not say.</summary>
    public VerdictStatus? Verdict { get; init; }

    /// <summary>The causes, the gravest first, and then their effects; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<VerdictStatus>? Problems { get; init; }

    /// <summary>What is unprotected; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<AdviceResponse>? Advice { get; init; }

    /// <summary>How old all this is; <c>null</c> from versions that do not say.</summary>
    public PictureStatus? Picture { get; init; }

    /// <summary>Every server, also members that have never reported; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<ServerStatus>? Servers { get; init; }

    /// <summary>The names that the fleet serves; <c>null</c> from versions that do not say.</summary>
    public NamesStatus? Names { get; init; }

    /// <summary>The VPN service; <c>null</c> from versions that do not say.</summary>
    public VpnStatus? Vpn { get; init; }

    /// <summary>The servers that the fleet rents; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<RentedStatus>? Rented { get; init; }

    /// <summary>Automatic deletions in the last hour and their limit, in words; <c>null</c> without a cloud config.</summary>
    public string? Deletions { get; init; }

    /// <summary>How the private network over all servers is, in words; <c>null</c> for a fleet without one.</summary>
    public string? Mesh { get; init; }

    /// <summary>Whether an observer or a probe is set up; <c>null</c> if this node cannot tell.</summary>
    public bool? HasObservers { get; init; }

    /// <summary>Reserves that a firewall closes, and rules that would stop all users; <c>null</c> if this node cannot tell.</summary>
    public IReadOnlyList<string>? PathNotes { get; init; }

    /// <summary>Who can connect through inbounds that list their own clients; <c>null</c> for none, or if it is unknown.</summary>
    public IReadOnlyList<string>? AccessNotes { get; init; }

    /// <summary>Which changes have a backup off the servers; <c>null</c> without a backup key, or if this node cannot tell.</summary>
    public BackupCopyResponse? Backup { get; init; }

    /// <summary>Why the node can't go on; <c>null</c> while it works.</summary>
    public string? Failure { get; init; }

    /// <summary>The degraded controllers of this node and, on a voter, of all servers; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<DegradedStatus>? Degraded { get; init; }

    /// <summary>Corrupt files that this node has set aside since it started; <c>null</c> from versions that do not say.</summary>
    public IReadOnlyList<string>? CorruptFiles { get; init; }
}
