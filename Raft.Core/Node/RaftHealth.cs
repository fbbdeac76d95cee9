namespace Raft.Core.Node;

/// <summary>A node's health, for monitoring and alerts.</summary>
/// <param name="State">The health state.</param>
/// <param name="Reason">The cause and the remedy; empty if the node is healthy.</param>
public sealed record RaftHealth(RaftHealthState State, string Reason)
{
    /// <summary>A replica that is rebuilt diverges again unless its data was the cause, so that step comes last.</summary>
    internal const string DivergenceRemedy
        = "Give it the program version, time zone and culture of the other nodes, or fix the code that is not deterministic, and restart "
            + "it. Only if it then still differs, rebuild it: while the other voters run, stop it, copy and then delete its Raft storage "
            + "and state, and let it rejoin.";

    private const string NoMajorityRemedy
        = $"If no majority of the voters is intact, restore a backup, or recover an intact node. {Recovery.QuorumRecovery.HowTo}";

    private const string WitnessAdvice
        = " A voter that is behind a witness cannot lead. Start the last leader; if its data is lost, recover another voter. "
            + Recovery.QuorumRecovery.HowTo;

    /// <summary>Derives a node's health from its status alone. Thread-safe.</summary>
    /// <param name="status">The node's status.</param>
    /// <param name="limits">The thresholds; <c>null</c> for the defaults.</param>
    public static RaftHealth Evaluate(RaftStatus status, RaftHealthLimits? limits = null)
    {
        ArgumentNullException.ThrowIfNull(status);
        limits ??= new RaftHealthLimits();
        ulong committed = Math.Max(status.CommitIndex, status.LeaderCommitIndex);
        ulong lag = committed - Math.Min(status.AppliedIndex, committed);
        string witness = status is { Leader.IsNone: true, Configuration.Witnesses.Count: > 0 } ? WitnessAdvice : "";
        return status switch
        {
            { Failure: { } failure } => new(RaftHealthState.Unhealthy, $"The node has stopped: {failure.Message}"),
            { IsRemoved: true } => new(RaftHealthState.Unhealthy, $"The cluster has removed this node; its members are {status.Configuration}."),
            { IsStopped: true } => new(RaftHealthState.Unhealthy, "The node has stopped."),
            { IsStopping: true } => new(RaftHealthState.Unhealthy, "The node is stopping."),
            { StateRefusal: { } refusal } => new(RaftHealthState.Unhealthy, refusal),
            { IsStateDiverged: true } => new(
                RaftHealthState.Unhealthy,
                $"This replica's state differs from the majority's{(status.StateDifference is { } how ? $" ({how})" : "")}, so it serves "
                    + $"no reads and does not lead. {DivergenceRemedy}"),
            { IsRejoining: true } => new(
                RaftHealthState.Unhealthy,
                $"This node lost data. It votes again once it has caught up. {NoMajorityRemedy}{witness}"),
            { IdentityConflict: { } conflict } when status.Leader.IsNone || status.HasDiverged => new(RaftHealthState.Unhealthy, conflict),
            { Leader.IsNone: true, Configuration.IsJoint: true } when !(status.SinceLeaderContact <= limits.MaxLeaderSilence) => new(
                RaftHealthState.Unhealthy,
                $"There is no leader, and the membership change {status.Configuration} needs a majority of both sets of voters. "
                    + $"Start the missing nodes. If they lost their data, recover an intact node. {Recovery.QuorumRecovery.HowTo}"),
            { Leader.IsNone: true, RejoiningMembers.Count: > 0 } => new(
                RaftHealthState.Unhealthy,
                $"There is no leader, and members lost data: {string.Join(", ", status.RejoiningMembers)}. {NoMajorityRemedy}{witness}"),
            { AwaitedFounders.Count: > 0 } => new(
                RaftHealthState.Unhealthy,
                $"This node has no data, and waits for these founders to answer: {string.Join(", ", status.AwaitedFounders)}. "
                    + "Start them, or check their addresses and certificates."),
            { SinceLeaderContact: null } => new(RaftHealthState.Unhealthy, $"The node has not heard from a leader since it started.{witness}"),
            { SinceLeaderContact: { } age } when age > limits.MaxLeaderSilence
                => new(RaftHealthState.Unhealthy, $"The node has not heard from a leader for {age.TotalSeconds:F1} s.{witness}"),
            { IsStateDisputed: true } => new(
                RaftHealthState.Degraded,
                "The replicas' states differ, and no checksum has a majority. Fix the cause, take a backup from the replica that you "
                    + "trust, and restore it on all nodes."),
            { DivergedMembers: [var member, ..] } => new(
                RaftHealthState.Degraded,
                $"The state of node {member} differs from the majority's; its log says how. If it was just updated, roll it back. "
                    + DivergenceRemedy),
            { IsStorageStalled: true } => new(RaftHealthState.Degraded, "The storage is not responding."),
            { IsStateMachineStalled: true } => new(
                RaftHealthState.Degraded, $"The state machine is stalled; it has applied everything up to index {status.AppliedIndex}."),
            { Leader.IsNone: true } => new(RaftHealthState.Degraded, "There is no leader at the moment."),
            { IdentityConflict: { } conflict } => new(RaftHealthState.Degraded, conflict),
            { IsReplicationStalled: true } => new(
                RaftHealthState.Degraded,
                $"The node is {lag} entries behind and gets none. Unless a snapshot is under way, check the link and its MTU."),
            { RejoiningMembers.Count: > 0 } => new(
                RaftHealthState.Degraded,
                $"Members that lost data do not vote until they catch up: {string.Join(", ", status.RejoiningMembers)}."),
            { IsOverloaded: true } => new(RaftHealthState.Degraded, $"The state machine is {lag} entries behind, so commands are refused."),
            _ when lag > limits.MaxApplyLag => new(RaftHealthState.Degraded, $"The state machine is {lag} entries behind what is committed."),
            { SnapshotFailures: > 0 and int failures } => new(
                RaftHealthState.Degraded,
                $"Snapshots are failing ({failures} in a row), so the log grows: {status.SnapshotFailure?.Message}"),
            { IsApplyDelayed: true } when committed > status.LastIndex + (lag / 2) => new(
                RaftHealthState.Degraded, $"Replication is slow, and this node is {lag} entries behind. Check its disk and its link."),
            { IsApplyDelayed: true } => new(
                RaftHealthState.Degraded,
                lag > 0
                    ? $"The state machine is slow, and {lag} entries behind what is committed."
                    : "Entries are not being committed. Check the members' disks, and the links and their MTU."),
            _ when SilentVoters(status, limits) is { Length: > 0 } voters => new(
                RaftHealthState.Degraded,
                $"Voters are not responding: {voters}. Check their addresses and links, or restart or replace them."
                    + $" {status.LeaderWorkFailure}".TrimEnd()),
            { LeaderWorkFailure: { } failure } => new(RaftHealthState.Degraded, failure),
            _ => new(RaftHealthState.Healthy, string.Empty),
        };
    }

    private static string SilentVoters(RaftStatus status, RaftHealthLimits limits) => string.Join(
        ", ",
        status.Peers
            .Where(peer => status.Configuration.IsVoter(peer.Id) && (peer.SinceResponse ?? status.LeadingFor) > limits.MaxLeaderSilence)
            .Select(static peer => $"node {peer.Id}"));
}
