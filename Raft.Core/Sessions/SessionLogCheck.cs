using Raft.Core.Log;
using Raft.Core.Storage;

namespace Raft.Core.Sessions;

/// <summary>
/// Keeps sessions from being enabled on a log that was written without them. They would skip every command, and serve an empty state.
/// </summary>
internal static class SessionLogCheck
{
    private const long ReadBytes = 64 << 10;

    /// <summary>Reads a started storage up to its first session command. A snapshot is checked when it is restored.</summary>
    /// <exception cref="InvalidOperationException">The log has commands, and none is a session command.</exception>
    public static void Verify(IRaftStorage storage)
    {
        RecoveredState log = storage.Recovered;
        bool isWhole = log.Snapshot is null && log.Base.Index == 0;
        bool hasCommands = false;
        List<Entry> entries = [];
        for (ulong next = 1; isWhole && next <= log.LastIndex; next += (ulong)entries.Count)
        {
            entries.Clear();
            storage.Read(next, log.LastIndex, ReadBytes, entries);
            foreach (Entry command in entries.Where(static entry => entry.Type == EntryType.Command))
            {
                if (SessionCodec.TryDecode(command.Payload, out _))
                {
                    return;
                }

                hasCommands = true;
            }
        }

        if (hasCommands)
        {
            throw new InvalidOperationException(
                "The log was written without sessions, so sessions would skip all of its commands. Start the node without sessions "
                    + "(UseStateMachine). To get sessions, copy the state to a new cluster through a RaftClient."
            );
        }
    }
}
