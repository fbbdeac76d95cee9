using Raft.Core.Log;

namespace Raft.Testing.Replicas;

/// <summary>A committed command. With sessions, it may also open a session or repeat an earlier command.</summary>
/// <param name="Term">The term of its entry.</param>
/// <param name="Index">The index of its entry.</param>
/// <param name="Payload">The payload of its entry.</param>
/// <param name="Name">What a message calls it.</param>
internal sealed record LoggedCommand(ulong Term, ulong Index, byte[] Payload, string Name)
{
    /// <summary>The entry of the last command, after this many.</summary>
    public static LogId IdAt(IReadOnlyList<LoggedCommand> commands, int position) =>
        position == 0 ? default : new LogId(commands[position - 1].Term, commands[position - 1].Index);

    /// <summary>An entry with its own copy of the payload.</summary>
    public Entry ToEntry() => new(Term, Index, EntryType.Command, Payload.ToArray());

    public override string ToString() => $"{Name} at log index {Index}";
}
