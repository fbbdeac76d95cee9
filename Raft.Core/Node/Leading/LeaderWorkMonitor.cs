using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Raft.Core.Node.Leading;

/// <summary>Logs the failures of a node's leader work, and keeps the current ones for its status. Thread-safe.</summary>
internal sealed partial class LeaderWorkMonitor(ILogger logger, CancellationToken nodeStopped)
{
    private readonly ILogger _logger = logger;
    private ImmutableDictionary<LeaderWork, string> _failures = ImmutableDictionary<LeaderWork, string>.Empty;

    public bool HasNodeStopped => nodeStopped.IsCancellationRequested;

    /// <inheritdoc cref="RaftStatus.LeaderWorkFailure"/>
    public string? Summary => Volatile.Read(ref _failures) is { IsEmpty: false } failures ? string.Join(' ', failures.Values) : null;

    public void OnFailed(LeaderWork work, Exception error, TimeSpan delay)
    {
        string text = $"Leader work {work.GetType().Name} failed and is being retried: {error.Message}";
        ImmutableInterlocked.Update(ref _failures, failures => failures.SetItem(work, text));
        LogFailed(work.GetType().Name, delay.TotalSeconds, error);
    }

    public void OnRecovered(LeaderWork work)
    {
        Clear(work);
        LogRecovered(work.GetType().Name);
    }

    public void Clear(LeaderWork work) => ImmutableInterlocked.TryRemove(ref _failures, work, out _);

    [LoggerMessage(Level = LogLevel.Error, Message = "Leader work {Work} failed while it was ending")]
    public partial void LogFailedToEnd(string work, Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "Leader work {Work} failed; retrying in {Seconds} s if this node still leads")]
    private partial void LogFailed(string work, double seconds, Exception error);

    [LoggerMessage(Level = LogLevel.Information, Message = "Leader work {Work} has recovered")]
    private partial void LogRecovered(string work);
}
