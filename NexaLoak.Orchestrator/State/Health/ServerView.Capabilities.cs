using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

// What a server can be used for. A feature that needs another combination of conditions names it here.
internal readonly partial struct ServerView
{
    /// <summary>The server runs a VPN engine, and holds the secrets for it.</summary>
    public bool RunsEngine => !node.IsEntry;

    /// <summary>Others can connect to the server's address. A server behind NAT is reached only through relays.</summary>
    public bool HasPublicAddress => !node.IsBehindNat;

    /// <summary>Users can connect to the server: it serves them, or forwards them as an entry server.</summary>
    public bool AcceptsUsers => IsUp && !IsBanned;

    /// <summary>The server's own engine serves the users who reach it, whether or not a censor blocks its address.</summary>
    public bool Works => RunsEngine && IsUp;

    /// <summary>The server works, and is not banned.</summary>
    public bool Serves => Works && !IsBanned;

    /// <summary>The server serves, and is not about to restart its engine.</summary>
    public bool TakesNewUsers => Serves && !fleet.IsDrainedForRestart(node.Name);

    /// <summary>New users may be sent to the server's own address, by DNS or by an edge proxy.</summary>
    public bool TakesDirectUsers => HasPublicAddress && TakesNewUsers;

    /// <summary>An entry server may forward new users to the server. A ban is no obstacle: the entry server tests its own route.</summary>
    public bool TakesForwardedUsers => HasPublicAddress && Works && !fleet.IsDrainedForRestart(node.Name);

    /// <summary>The server can relay the users of others. That does not need its own engine to work.</summary>
    public bool CanRelay => HasPublicAddress && IsAvailable && !IsBanned && !IsOnTrial;

    /// <summary>The server can connect a new external peer to the mesh.</summary>
    public bool CanBeGateway => RunsEngine && HasPublicAddress && IsAvailable;

    /// <summary>The server could hold a vote if it were admitted. Its promotion also waits for <see cref="IsStable"/>.</summary>
    public bool CanVote => RunsEngine && HasPublicAddress && IsAvailable;

    /// <summary>The server can take over the leadership, if it votes. That does not need its engine to work.</summary>
    public bool CanLead => IsConnected && !IsLeaving;

    /// <summary>The server is known to be alive and connected, and stays in service, so it can take a vote or another address.</summary>
    public bool IsStable => !IsNew && IsConnected && IsAvailable;

    /// <summary>The operator expects the server to serve users, so its loss reduces the fleet's capacity.</summary>
    public bool CountsAsCapacity => RunsEngine && !IsDrained;

    /// <summary>Since when the server has had a fault that a new server would not have; <c>null</c> if it needs no replacement.</summary>
    public long? NeedsReplacementSince =>
        !CountsAsCapacity ? null
        : HasCrashed ? CrashedSince
        : fleet.Machines.Of(node.Name) is not (null or { Stage: MachineStage.Serving }) ? null
        : IsBanned ? fleet.Bans.Of(node)?.SinceUnixMs
        : FailedServers.Since(fleet, node) is not 0 and var failed ? failed
        : null;

    private bool IsAvailable => !IsDrained && !IsLost;

    private bool IsUp => !IsNew && !HasCrashed && !IsDrained && !IsServiceDown && !IsOnTrial;
}
