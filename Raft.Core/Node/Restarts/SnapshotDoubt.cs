using Raft.Core.Node.Snapshots;
using Raft.Core.Sessions;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Node.Restarts;

/// <summary>
/// A restore has dropped members that seem to hold data. They may also have been computed properties, so a serving replica can clear it.
/// </summary>
/// <param name="Index">The snapshot's index.</param>
/// <param name="Text">Names the members.</param>
internal sealed record SnapshotDoubt(ulong Index, string Text)
{
    /// <summary>Reads a snapshot that has just been restored.</summary>
    public static SnapshotDoubt? Find(
        SnapshotMetadata snapshot,
        IRaftStorage storage,
        TypedChecksums state,
        MemberChecksum? earlier,
        bool hasSessions
    )
    {
        using Stream content = storage.OpenSnapshot(snapshot);
        using var input = new SnapshotInput(content);
        input.ReadVersion(snapshot);
        if (hasSessions)
        {
            SessionTableImage.Read(input);
        }

        return state.FindLostMembers(input, earlier) is [_, ..] lost
            ? new(
                snapshot.Id.Index,
                $"the snapshot at index {snapshot.Id.Index} has data in {string.Join(", ", lost)}, which this version lacks"
            )
            : null;
    }
}
