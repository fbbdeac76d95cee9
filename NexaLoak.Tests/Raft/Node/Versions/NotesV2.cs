using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Versions;

/// <summary>Adds the command "b", capitalizes every note, and changes the snapshot format and the checksum.</summary>
internal sealed class NotesV2(NotesV2.Mistake mistake = NotesV2.Mistake.None) : Notes, IVersionedStateMachine
{
    private int _active = 1;

    internal enum Mistake
    {
        None,
        SameVersion,
        CommandNotDeclared,
        EarlySnapshotFormat,
        EarlyBehaviour,
    }

    public int Version => mistake == Mistake.SameVersion ? 1 : 2;

    protected override char Header => _active == 2 || mistake == Mistake.EarlySnapshotFormat ? '2' : '1';

    public int GetRequiredVersion(ReadOnlySpan<byte> command) =>
        command.SequenceEqual("a"u8) || mistake == Mistake.CommandNotDeclared ? 1
        : command.SequenceEqual("b"u8) ? 2
        : command.SequenceEqual("!"u8) ? throw new FormatException("The command cannot be parsed.")
        : int.MaxValue;

    public void UseVersion(int version) => _active = version;

    public override ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new(~(ulong)Text.Length);

    protected override bool Reads(char header) => header <= Header;

    protected override string Execute(string command) =>
        _active == 2 || mistake == Mistake.EarlyBehaviour ? command.ToUpperInvariant() : command;
}
