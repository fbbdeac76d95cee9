using System.Collections.Concurrent;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Who waits for the log of which server that does not vote. Its session brings it. Thread-safe.</summary>
internal sealed class LogWishes
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource<IReadOnlyList<string>>> _waiting = new(StringComparer.Ordinal);

    /// <summary>Whether somebody waits for a server's.</summary>
    public bool IsWanted(string server) => _waiting.ContainsKey(server);

    /// <summary>Completes with a server's lines.</summary>
    public Task<IReadOnlyList<string>> WaitAsync(string server, CancellationToken cancellationToken) =>
        _waiting.GetOrAdd(server, _ => new TaskCompletionSource<IReadOnlyList<string>>(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancellationToken);

    /// <summary>A server has told them.</summary>
    public void Deliver(string server, IReadOnlyList<string> lines)
    {
        if (_waiting.TryRemove(server, out TaskCompletionSource<IReadOnlyList<string>>? waiting))
        {
            waiting.SetResult(lines);
        }
    }
}
