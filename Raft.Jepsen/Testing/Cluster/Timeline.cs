namespace Raft.Testing.Cluster;

/// <summary>Keeps the latest events of a seed for a failure's message, and passes all of them on to the user's log.</summary>
internal sealed class Timeline(Action<string>? log)
{
    private const int MaxLines = 20;

    private readonly Queue<string> _lines = new();

    public void Add(string line)
    {
        log?.Invoke(line);
        _lines.Enqueue(line);
        if (_lines.Count > MaxLines)
        {
            _lines.Dequeue();
        }
    }

    /// <summary>Indented lines; empty before the first event.</summary>
    public override string ToString() =>
        _lines.Count == 0 ? "" : $"\n  timeline, in virtual seconds:{string.Concat(_lines.Select(static line => $"\n    {line}"))}";
}
