using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>Refuses a durable state machine whose state does not belong to the node's log.</summary>
internal static class ResumeCheck
{
    private const string KeepCopy = "Keep a copy of whatever you delete.";

    private const string Remedy =
        "Put back the matching data, or delete both the state machine's data and the Raft storage and let the node rejoin its cluster. "
        + KeepCopy;

    /// <summary>The last entry that the state machine holds; <c>default</c> if it holds none.</summary>
    /// <exception cref="InvalidDataException">The node cannot continue from the position.</exception>
    public static LogId Verify(AppliedPosition position, RecoveredState log, ulong storageId, bool usesSessions)
    {
        LogId last = position.Index == 0 ? default : VerifyOrigin(position, storageId, usesSessions);
        if (last.Index > log.LastIndex)
        {
            throw new InvalidDataException(
                $"The state machine has applied index {last.Index}, but the log ends at index {log.LastIndex}: "
                    + $"the Raft storage is an older copy. {Remedy}"
            );
        }

        if (CheckpointSnapshot.Is(log.Snapshot) && last.Index < log.Snapshot!.Id.Index)
        {
            throw new InvalidDataException(
                $"The state machine is at index {last.Index}, but it had flushed index {log.Snapshot.Id.Index}: "
                    + $"its data is lost or an older copy, and the log is compacted. {Remedy}"
            );
        }

        return last;
    }

    /// <summary>Compares the state machine's last entry with a committed entry, if they have the same index.</summary>
    /// <exception cref="InvalidDataException">The terms differ.</exception>
    public static void RequireSameEntry(LogId last, LogId committed)
    {
        if (last.Index == committed.Index && last.Term != committed.Term)
        {
            throw new InvalidDataException(
                $"The state machine has applied entry {last}, but the cluster committed {committed}: "
                    + $"its data comes from another history. {Remedy}"
            );
        }
    }

    private static LogId VerifyOrigin(AppliedPosition position, ulong storageId, bool usesSessions)
    {
        (LogId last, ulong writtenWith, ReadOnlyMemory<byte> sessions) = PositionCodec.Decode(position);
        if (writtenWith != storageId)
        {
            throw new InvalidDataException(
                $"The state machine's data belongs to Raft storage {writtenWith:x}, but this node has storage {storageId:x}: "
                    + "the data comes from another node or cluster, or the storage was replaced. Put back the matching storage, "
                    + $"or delete the state machine's data. {KeepCopy}"
            );
        }

        if (sessions.IsEmpty == usesSessions)
        {
            throw new InvalidDataException(
                $"The state machine's data was written {(usesSessions ? "without" : "with")} client sessions. "
                    + "Start the node in the same way: a cluster cannot turn sessions on or off."
            );
        }

        return last;
    }
}
