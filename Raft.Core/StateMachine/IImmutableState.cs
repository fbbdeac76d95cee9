using Raft.Core.StateMachine.Members;

namespace Raft.Core.StateMachine;

/// <summary>
/// A state machine whose checksum is a <see cref="JsonChecksum"/>, which can be computed concurrently with later commands.
/// </summary>
internal interface IImmutableState : IStateChecksum
{
    TypedChecksums CreateChecksums();
}
