using System.Text;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Versions;

/// <summary>Version 1 knows nothing of versions. It throws on any command but "a", and on a newer snapshot format.</summary>
internal class Notes : ISnapshotStateMachine, IStateChecksum
{
    public string Text { get; protected set; } = "";

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        Text += Execute(Encoding.UTF8.GetString(entry.Payload.Span));
        return default;
    }

    public IStateMachineSnapshot Capture()
    {
        byte[] state = Encoding.UTF8.GetBytes(Header + Text);
        return StateMachineSnapshot.WrittenBy(content => content.Write(state));
    }

    public void Restore(Stream content)
    {
        using var reader = new StreamReader(content);
        Text = reader.ReadToEnd() is var text && Reads(text[0]) ? text[1..] : throw new InvalidDataException("Unknown format.");
    }

    public virtual ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new((ulong)Text.Length);

    public void Corrupt() => Text += "?";

    protected virtual char Header => '1';

    protected virtual bool Reads(char header) => header == Header;

    protected virtual string Execute(string command) => command == "a" ? command : throw new InvalidDataException("Unknown command.");
}
