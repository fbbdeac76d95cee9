using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Processes;

/// <summary>Collects the failures of the demo's child processes. A scenario often sees only a timeout when one has died.</summary>
internal sealed class FailedChildren : IDisposable
{
    private const int MaxShown = 20;

    private readonly ConcurrentQueue<string> _failures = new();

    public FailedChildren() => ChildProcess.Failed += _failures.Enqueue;

    /// <summary>The latest failures, one on each line.</summary>
    public string Text => string.Concat(_failures.TakeLast(MaxShown).Select(failure => $"{failure}\n"));

    /// <inheritdoc/>
    public void Dispose() => ChildProcess.Failed -= _failures.Enqueue;
}
