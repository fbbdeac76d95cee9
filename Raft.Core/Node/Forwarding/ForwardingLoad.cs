namespace Raft.Core.Node.Forwarding;

/// <summary>The commands that all groups of a process have forwarded, and that have no answer yet. Thread-safe.</summary>
internal sealed class ForwardingLoad
{
    private long _commands;
    private long _bytes;

    public long Commands => Interlocked.Read(ref _commands);

    public long Bytes => Interlocked.Read(ref _bytes);

    public void Add(int commands, long bytes)
    {
        Interlocked.Add(ref _commands, commands);
        Interlocked.Add(ref _bytes, bytes);
    }
}
