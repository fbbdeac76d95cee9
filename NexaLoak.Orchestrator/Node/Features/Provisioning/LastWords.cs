namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Finds the line of a command's output that says best why it failed. Often more lines follow it.</summary>
internal sealed class LastWords
{
    private const int Near = 8;

    private static readonly string[] Signs = ["error", "fail", "cannot", "can't", "unable", "denied", "not found", "no such", "missing"];

    private readonly Queue<string> _lines = new();

    /// <summary>The line, empty if nothing was said.</summary>
    public string Text => _lines.FirstOrDefault(line => Signs.Any(sign => line.Contains(sign, StringComparison.OrdinalIgnoreCase))) ?? _lines.LastOrDefault("");

    /// <summary>Takes the next line in.</summary>
    public void Add(string line)
    {
        if (_lines.Count == Near)
        {
            _lines.Dequeue();
        }

        _lines.Enqueue(line);
    }
}
