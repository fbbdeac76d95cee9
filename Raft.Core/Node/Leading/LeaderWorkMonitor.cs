using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Raft.Core.Node.Leading;

/// <summary>Logs the failures of a node's leader work, and keeps the current ones for its status. Thread-safe.</summary>
internal sealed partial class LeaderWorkMonitor(ILogger logger, CancellationToken nodeStopped)
{
    private readonly ILogger _logger = logger;
    private ImmutableDictionary<LeaderWork, Failure> _failures = ImmutableDictionary<LeaderWork, Failure>.Empty;

    public bool HasNodeStopped => nodeStopped.IsCancellationRequested;

    /// <inheritdoc cref="RaftStatus.LeaderWorkFailure"/>
    public string? Summarize(bool leads)
    {
        ImmutableDictionary<LeaderWork, Failure> failures = Volatile.Read(ref _failures);
        return failures.IsEmpty ? null : Join(failures.Values, leads);

        static string? Join(IEnumerable<Failure> failures, bool leads) =>
            failures.Where(each => leads || each.IsOverdue).Select(static each => each.Text).ToArray() is [_, ..] texts
                ? string.Join(' ', texts)
                : null;
    }

    public void OnFailed(LeaderWork work, Exception error, TimeSpan delay)
    {
        string text = $"Leader work {work.GetType().Name} failed and is being retried: {error.Message}";
        Set(work, new(text, IsOverdue: false));
        LogFailed(work.GetType().Name, delay.TotalSeconds, error);
    }

    public void OnOverdue(LeaderWork work)
    {
        string text =
            $"Leader work {work.GetType().Name} still runs although its leadership has ended. Make it observe its cancellation token.";
        Set(work, new(text, IsOverdue: true));
        LogOverdue(text);
    }

    public void OnRecovered(LeaderWork work)
    {
        Clear(work);
        LogRecovered(work.GetType().Name);
    }

    public void Clear(LeaderWork work) => ImmutableInterlocked.TryRemove(ref _failures, work, out _);

    [LoggerMessage(Level = LogLevel.Error, Message = "Leader work {Work} failed while it was ending")]
    public partial void LogFailedToEnd(string work, Exception error);

    private void Set(LeaderWork work, Failure failure) => ImmutableInterlocked.Update(ref _failures, all => all.SetItem(work, failure));

    [LoggerMessage(Level = LogLevel.Error, Message = "{Problem}")]
    private partial void LogOverdue(string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "Leader work {Work} failed; retrying in {Seconds} s if this node still leads")]
    private partial void LogFailed(string work, double seconds, Exception error);

    [LoggerMessage(Level = LogLevel.Information, Message = "Leader work {Work} has recovered")]
    private partial void LogRecovered(string work);

    private sealed record Failure(string Text, bool IsOverdue);
}
