using Raft.Core.Log;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Node.Restarts;

/// <summary>What a replica has computed, and must compute again after a restart: a recent state, and the replies since then.</summary>
internal sealed class StateRecord
{
    /// <summary>The last entry that was applied.</summary>
    public LogId Last { get; set; }

    public (ulong Index, StateChecksum Checksum)? State { get; set; }

    /// <summary>The replies to ranges of entries, in order. No range spans a snapshot, because a replay begins at one.</summary>
    public List<(ulong After, ulong UpTo, StateChecksum Checksum)> Replies { get; } = [];

    /// <summary>The enums of the program that served last. Unlike the checksums, they remain valid after a snapshot.</summary>
    public EnumNumbering Enums { get; set; } = EnumNumbering.None;

    /// <summary>The stored record. It has no checksums if the log does not hold its last entry.</summary>
    public static StateRecord Of(RecoveredState stored)
    {
        if (BinaryRecord.Read(stored.StateRecord.Span, Read) is not { Last: var last } record)
        {
            return new();
        }

        bool isInLog =
            last.Index <= stored.LastIndex
            && (last == stored.Base || last.Term == stored.TermRuns.LastOrDefault(run => run.FirstIndex <= last.Index).Term);
        return isInLog ? record : new() { Enums = record.Enums };
    }

    /// <summary>Drops what a replay from this snapshot does not pass.</summary>
    public void DropBefore(ulong snapshot)
    {
        State = State?.Index < snapshot ? null : State;
        Replies.RemoveAll(range => range.After < snapshot);
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(BinaryRecord.Version);
        writer.Write(Last.Term);
        writer.Write(Last.Index);
        Enums.Write(writer);
        StateChecksum.Write(writer, State?.Checksum);
        writer.Write(State?.Index ?? 0);
        foreach ((ulong after, ulong upTo, StateChecksum checksum) in Replies)
        {
            StateChecksum.Write(writer, checksum);
            writer.Write(after);
            writer.Write(upTo);
        }

        StateChecksum.Write(writer, null);
    }

    private static StateRecord Read(BinaryReader reader)
    {
        var record = new StateRecord { Last = new LogId(reader.ReadUInt64(), reader.ReadUInt64()), Enums = EnumNumbering.Read(reader) };
        (StateChecksum? state, ulong index) = (StateChecksum.Read(reader), reader.ReadUInt64());
        record.State = state is null ? null : (index, state);
        while (StateChecksum.Read(reader) is { } replies)
        {
            record.Replies.Add((reader.ReadUInt64(), reader.ReadUInt64(), replies));
        }

        return record;
    }
}
