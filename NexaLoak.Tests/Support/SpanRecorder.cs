using System.Collections.Concurrent;
using System.Diagnostics;
using Raft.Core.Node;

namespace NexaLoak.Tests.Support;

/// <summary>Samples and keeps the nodes' spans of one trace. Other traces, and therefore other tests, get no spans from it.</summary>
internal sealed class SpanRecorder : IDisposable
{
    public const string Caller = "raft.propose";
    public const string Leader = "raft.propose.forwarded";

    private readonly ConcurrentQueue<Activity> _spans = [];
    private readonly ActivityListener _listener;

    public SpanRecorder()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == RaftDiagnostics.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> span) =>
                span.Parent.TraceId == Trace ? Sample(span.Name) : ActivitySamplingResult.None,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public ActivityTraceId Trace { get; } = ActivityTraceId.CreateRandom();

    /// <summary>Decides by a span's name.</summary>
    public Func<string, ActivitySamplingResult> Sample { get; set; } = static _ => ActivitySamplingResult.AllDataAndRecorded;

    /// <summary>Starts the span of an application's request.</summary>
    public Activity StartRequest(string? state = null)
    {
        Activity request = new Activity("request").SetParentId(Trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded);
        request.TraceStateString = state;
        return request.Start();
    }

    public Activity[] Ended(string name) => [.. _spans.Where(span => span.TraceId == Trace && span.OperationName == name)];

    /// <summary>Waits for the leader's span of the entry at an index.</summary>
    public async Task<Activity> LeaderSpanAsync(ulong index)
    {
        await Eventually.Holds(() => Ended(Leader).Any(span => IndexOf(span) == index), $"the leader's span of entry {index} has ended");
        return Ended(Leader).Single(span => IndexOf(span) == index);
    }

    public Activity CallerSpan(ulong index) => Ended(Caller).Single(span => IndexOf(span) == index);

    public void Dispose() => _listener.Dispose();

    private static ulong? IndexOf(Activity span) => (ulong?)(long?)span.GetTagItem("raft.log.index");
}
