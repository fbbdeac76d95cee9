namespace Raft.Core.StateMachine;

/// <summary>
/// Lets any kind of state machine change in a rolling update. A state machine without this interface has version 1. A cluster starts
/// with the highest version that all its founders support, and <see cref="Node.VersionExtensions.ActivateVersionAsync"/> raises it.
/// </summary>
/// <remarks>
/// Until a version is activated, its code must apply the older commands with the same effect as before, and write snapshots and files
/// that the active version can read.
/// </remarks>
public interface IVersionedStateMachine
{
    /// <summary>
    /// The highest version that this code supports: a constant from 1 to 65,535. Raise it with every change to the commands, the state or
    /// the checksum.
    /// </summary>
    int Version { get; }

    /// <summary>
    /// The lowest version with the same <see cref="IStateChecksum"/> algorithm; <see cref="Version"/> by default. Checksums prove a
    /// difference only if this value is the same, so return an earlier version if you can. A typed state machine does not need it.
    /// </summary>
    int ChecksumVersion => Version;

    /// <summary>
    /// The lowest version that applies the whole command correctly, or <see cref="int.MaxValue"/> if this code does not understand it.
    /// The node refuses a command above the active version. Called on proposers' threads, so it must not use the state.
    /// </summary>
    int GetRequiredVersion(ReadOnlySpan<byte> command);

    /// <summary>
    /// Gives the active version for the commands, snapshots and restores that follow; it is 1 before the first call. Every replica gets
    /// it between the same commands, and again after a restart, so store it in a field and change nothing else. Does nothing by default.
    /// </summary>
    void UseVersion(int version) { }
}
