using Raft.Core.Node.Snapshots;
using Raft.Core.Sessions;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Node.Restarts;

/// <summary>
/// A restore has dropped members that seem to hold data. They may also have been computed properties, so a serving replica can clear it.
/// </summary>
/// <param name="Index">The snapshot's index.</param>
/// <param name="Members">Names the members.</param>
internal sealed record SnapshotDoubt(ulong Index, string Members)
{
    public string Text => $"the snapshot at index {Index} has data in {Members}, which this version lacks";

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

        return state.FindLostMembers(input, earlier) is [_, ..] lost ? new(snapshot.Id.Index, string.Join(", ", lost)) : null;
    }
}
