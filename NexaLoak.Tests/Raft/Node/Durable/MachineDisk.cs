using System.Collections.Immutable;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>The store of a <see cref="DiskMachine"/>. Writes are atomic, and a power cut may lose those since the last flush.</summary>
internal sealed class MachineDisk
{
    private List<Image> _sinceFlush = [Image.Empty];

    public Image Current => _sinceFlush[^1];

    public Image Flushed => _sinceFlush[0];

    public int Unflushed => _sinceFlush.Count - 1;

    public void Write(Image image) => _sinceFlush.Add(image);

    public void Flush() => Reset(Current);

    public void Reset(Image image) => _sinceFlush = [image];

    public void CutPower(int writesKept) => Reset(_sinceFlush[writesKept]);

    internal sealed record Image(ImmutableList<string> Lines, AppliedPosition Position)
    {
        public static Image Empty { get; } = new([], default);
    }
}
