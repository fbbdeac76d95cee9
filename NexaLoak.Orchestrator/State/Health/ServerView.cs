using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>
/// Decides whether a server works, and what it can be used for. It is computed from the state and never stored. This part has the role and
/// the condition; the other has the capabilities. Times are Unix milliseconds.
/// </summary>
/// <remarks>
/// Command handlers read the view too, and released logs must replay unchanged. To change a rule, add a member and leave the old one to
/// the handlers that use it.
/// </remarks>
internal readonly partial struct ServerView(FleetData fleet, FleetNode node)
{
    public ServerRole Role =>
        node.IsEntry ? ServerRole.Entry
        : fleet.Membership.Votes(node) ? ServerRole.Voter
        : ServerRole.Exit;

    /// <summary>The server has the role of a voter, but no vote: it is the second of two members.</summary>
    public bool IsStandby => fleet.Membership.Standby == node.RaftId;

    /// <summary>The most serious thing that is known about the server.</summary>
    public NodeCondition Condition =>
        HasCrashed ? NodeCondition.Crashed
        : IsDisconnected ? NodeCondition.ControlUnreachable
        : IsServiceDown ? NodeCondition.ServiceDown
        : IsBanned ? NodeCondition.Banned
        : IsNew ? NodeCondition.Unknown
        : NodeCondition.Healthy;

    /// <summary>
    /// Why users must be sent elsewhere; unspecified if they need not. A server whose failure is reported, but not yet confirmed by the
    /// leader, has no such reason, and does not have <see cref="AcceptsUsers"/> either: it keeps its DNS records, and gets no new ones.
    /// </summary>
    public UnassignReason OutOfServiceReason =>
        IsDrained ? UnassignReason.Drained
        : HasCrashed ? UnassignReason.Crashed
        : IsConfirmedDown ? UnassignReason.ServiceDown
        : IsBanned ? UnassignReason.Banned
        : fleet.IsDrainedForRestart(node.Name) ? UnassignReason.Drained
        : UnassignReason.Unspecified;

    /// <summary>The leader has not evaluated the server at its present address.</summary>
    public bool IsNew => node.Health == NodeHealth.Unknown;

    /// <summary>The server stopped answering both the leader and its users, and has not served for long enough since.</summary>
    public bool HasCrashed => node.Health == NodeHealth.Crashed;

    public long? CrashedSince => HasCrashed ? node.HealthSinceUnixMs : null;

    /// <summary>The leader hears the server, so its reports are current, and it receives changes.</summary>
    public bool IsConnected => node.Control == ControlState.Reachable;

    /// <summary>The leader has lost contact. A server that has just joined is neither connected nor disconnected.</summary>
    public bool IsDisconnected => node.Control == ControlState.Unreachable;

    public long? DisconnectedSince => IsDisconnected ? node.ControlSinceUnixMs : null;

    /// <summary>The server has crashed or is disconnected, so the fleet cannot rely on it for anything new.</summary>
    public bool IsLost => HasCrashed || IsDisconnected;

    /// <summary>The server reports a lack of CPU. A disconnected one could not withdraw that report, so it does not count.</summary>
    public bool IsOverloaded => fleet.ChecksOf(node.Name).OverloadedSinceUnixMs > 0 && !IsDisconnected;

    /// <summary>The server is connected again after a crash, but is not yet trusted with users.</summary>
    public bool IsRecovering => HasCrashed && IsConnected;

    /// <summary>The operator has taken the server out of service. A server that is leaving is drained too.</summary>
    public bool IsDrained => node.DrainedUnixMs != 0;

    public long? DrainedSince => IsDrained ? node.DrainedUnixMs : null;

    /// <summary>The server's removal from the fleet is scheduled.</summary>
    public bool IsLeaving => node.RemovalDueUnixMs != 0;

    public long? LeavesAt => IsLeaving ? node.RemovalDueUnixMs : null;

    private bool IsBanned => fleet.Bans.IsStanding(node);

    // A provisioned server gets no users until it has passed its tests.
    private bool IsOnTrial => fleet.Machines.IsTested(node.Name);

    private bool IsServiceDown => IsConfirmedDown || ServiceElectorate.IsDown(fleet, node.Name);

    private bool IsConfirmedDown => fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true };
}
