namespace Raft.Core.StateMachine;

/// <summary>
/// A state machine whose checksum is a <see cref="JsonChecksum"/>, which can be computed concurrently with later commands.
/// </summary>
internal interface IImmutableState : IStateChecksum
{
    /// <summary>Captures the current state. The result computes its checksum, on any thread.</summary>
    Func<CancellationToken, ulong> CaptureChecksum();
}
