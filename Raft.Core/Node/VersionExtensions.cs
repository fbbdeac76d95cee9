using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>Finishes the rolling update of an <see cref="StateMachine.IVersionedStateMachine"/>.</summary>
public static class VersionExtensions
{
    /// <summary>
    /// Records in the log that a state machine version is active, and completes when that is committed. Its commands are accepted from
    /// then on, and older versions no longer start. This cannot be undone. Call it on the leader. Idempotent and thread-safe.
    /// </summary>
    /// <param name="raft">The leader.</param>
    /// <param name="version">From 1 to 65,535.</param>
    /// <param name="cancellationToken">Ends the wait; the version may still be activated.</param>
    /// <exception cref="MembershipChangeException">
    /// A member is too old or does not respond, a higher version is active, or the members are changing. The message says which.
    /// </exception>
    /// <exception cref="NotLeaderException">This node does not lead.</exception>
    /// <exception cref="OutcomeUnknownException">Leadership was lost before the commit. Call it again.</exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    public static Task ActivateVersionAsync(this IRaft raft, int version, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(raft);
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, ClusterConfiguration.MaxStateVersion);
        return raft.ChangeMembershipAsync(ConfigurationChange.Activate(version), expectedIndex: null, cancellationToken).AsTask();
    }
}
