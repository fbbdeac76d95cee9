namespace Raft.Core.StateMachine;

/// <summary>
/// Lets replicas compare their states at the same log index. Any kind of state machine may implement it. A replica that differs from the
/// majority, or from its own state before a restart, serves no reads and does not lead (<see cref="Node.RaftStatus.IsStateDiverged"/>).
/// </summary>
public interface IStateChecksum
{
    /// <summary>
    /// A checksum of the state after the last command. Equal states must give equal checksums in every process of one version, however they
    /// were restored. The node applies no command until the task completes. An exception is logged, and skips that comparison.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken);
}
