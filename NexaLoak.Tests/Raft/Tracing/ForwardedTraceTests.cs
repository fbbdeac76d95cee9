using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using NexaLoak.Tests.Node;
using NexaLoak.Tests.Transport;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Tracing;

/// <summary>Trace context on the way from a follower to the leader. Not parallel: a listener affects every node of the process.</summary>
[TestFixture]
[NonParallelizable]
internal sealed class ForwardedTraceTests
{
    private readonly ConcurrentQueue<Message> _sent = [];
    private NodeCluster _cluster = null!;

    private RaftNode Follower => _cluster[new NodeId(2)];

    [OneTimeSetUp]
    public async Task StartCluster()
    {
        // One voter and a learner: no delay can change the leader.
        _cluster = new NodeCluster(1, configure: options => options with { Raft = options.Raft with { ElectionTicks = 100 } });
        _cluster.Join(new NodeId(2));
        await _cluster.ProposeAsync("first");
        await (await _cluster.LeaderAsync()).ChangeMembershipAsync(ConfigurationChange.Empty.AddLearner(new NodeId(2)));

        // The answer shows the follower that the leader takes batches.
        await ForwardAsync("second");
    }

    [SetUp]
    public void RecordMessages()
    {
        _sent.Clear();
        _cluster.Tamper = message =>
        {
            _sent.Enqueue(message);
            return message;
        };
    }

    [OneTimeTearDown]
    public async Task StopCluster() => await _cluster.DisposeAsync();

    [Test]
    public async Task The_leaders_span_is_a_child_of_the_callers_and_the_log_holds_only_the_command()
    {
        using var spans = new SpanRecorder();
        using Activity request = spans.StartRequest("vendor=1");
        ProposalResult result = await ForwardAsync("traced");

        Activity leader = await spans.LeaderSpanAsync(result.Index);
        Assert.That(spans.CallerSpan(result.Index).ParentSpanId, Is.EqualTo(request.SpanId));
        Assert.That(leader.ParentSpanId, Is.EqualTo(spans.CallerSpan(result.Index).SpanId));
        Assert.That((leader.Kind, leader.HasRemoteParent, leader.TraceStateString), Is.EqualTo((ActivityKind.Server, true, "vendor=1")));
        Assert.That((leader.GetTagItem(RaftDiagnostics.NodeTag), leader.GetTagItem(RaftDiagnostics.PeerTag)), Is.EqualTo(("1", "2")));
        Assert.That(Traced().Select(message => message.Type), Is.EqualTo(new[] { MessageType.ForwardedProposal }));
        foreach (HangingStorage storage in _cluster.Storages.Values)
        {
            List<Entry> log = [];
            storage.Read(result.Index, result.Index, long.MaxValue, log);
            Assert.That(log.Single().Payload.ToArray(), Is.EqualTo(NodeCluster.Command("traced")));
        }
    }

    [Test]
    public async Task Each_command_of_a_batch_keeps_its_own_parent()
    {
        using var spans = new SpanRecorder();
        async Task<ProposalResult> CallAsync(int i)
        {
            using Activity? request = i % 2 == 1 ? spans.StartRequest($"call={i}") : null;
            return await ForwardAsync($"{i}");
        }

        // The calls gather while the follower's loop is held in a send.
        var gathered = new TaskCompletionSource();
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _cluster.Tamper = message =>
        {
            _sent.Enqueue(message);
            if (message.Type == MessageType.ForwardedProposal && held.TrySetResult())
            {
                gathered.Task.Wait(Eventually.Limit);
            }

            return message;
        };
        Task<ProposalResult> holder = ForwardAsync("holder");
        await held.Task.WaitAsync(Eventually.Limit);
        Task<ProposalResult>[] calls = [.. Enumerable.Range(0, 7).Select(CallAsync)];
        gathered.SetResult();
        await Task.WhenAll([holder, .. calls]);

        Assert.That(Traced().Select(message => message.Entries.Length), Is.EqualTo(new[] { 7 }));
        for (int i = 1; i < calls.Length; i += 2)
        {
            ulong index = (await calls[i]).Index;
            Activity leader = await spans.LeaderSpanAsync(index);
            Assert.That((leader.ParentSpanId, leader.TraceStateString), Is.EqualTo((spans.CallerSpan(index).SpanId, $"call={i}")));
        }

        Assert.That(spans.Ended(SpanRecorder.Leader), Has.Length.EqualTo(3));
    }

    [Test]
    public async Task Without_a_listener_no_context_travels()
    {
        using Activity request = new Activity("request").Start();
        await ForwardAsync("untraced");
        Assert.That(_sent.Select(message => message.Type), Has.Member(MessageType.ForwardedProposal));
        Assert.That(Traced(), Is.Empty);
    }

    [Test]
    public async Task The_context_of_the_request_travels_when_the_sampler_declines_the_callers_span()
    {
        using var spans = new SpanRecorder();
        spans.Sample = name => name == SpanRecorder.Caller ? ActivitySamplingResult.None : ActivitySamplingResult.AllData;
        using Activity request = spans.StartRequest();
        request.ActivityTraceFlags = ActivityTraceFlags.None;
        Activity leader = await spans.LeaderSpanAsync((await ForwardAsync("declined")).Index);
        Assert.That((leader.ParentSpanId, leader.Recorded), Is.EqualTo((request.SpanId, false)));
    }

    [Test]
    public async Task A_malformed_context_does_not_affect_the_command()
    {
        using var spans = new SpanRecorder();
        using Activity request = spans.StartRequest();
        _cluster.Tamper = message =>
            message with
            {
                TraceContexts = Encoding.UTF8.GetBytes($"00-{spans.Trace}-\0ä{new string('x', 9999)}"),
            };
        await ForwardAsync("malformed");
        Assert.That(_cluster.Machines[Follower.Id].Commands, Has.One.EqualTo("malformed"));
        Assert.That(spans.Ended(SpanRecorder.Leader), Is.Empty);
    }

    [Test]
    public async Task A_listener_that_throws_on_the_leader_does_not_affect_the_command()
    {
        using var spans = new SpanRecorder();
        spans.Sample = name =>
            name == SpanRecorder.Leader ? throw new InvalidOperationException("sampler") : ActivitySamplingResult.AllData;
        using Activity request = spans.StartRequest();
        await ForwardAsync("thrown");
        Assert.That(_cluster.Machines[Follower.Id].Commands, Has.One.EqualTo("thrown"));
    }

    [Test]
    public async Task A_refusal_marks_the_leaders_span_and_the_retry_has_its_own()
    {
        using var spans = new SpanRecorder();
        using Activity request = spans.StartRequest();
        int forwarded = 0;
        _cluster.Tamper = message =>
            message.Type == MessageType.ForwardedProposal && forwarded++ == 0 ? message with { LogTerm = message.LogTerm + 1 } : message;
        await spans.LeaderSpanAsync((await ForwardAsync("retried")).Index);
        await Eventually.Holds(() => spans.Ended(SpanRecorder.Leader).Length == 2, "both spans have ended");

        Activity refused = spans.Ended(SpanRecorder.Leader).Single(span => span.Status == ActivityStatusCode.Error);
        Assert.That(refused.GetTagItem("error.type"), Is.EqualTo(typeof(NotLeaderException).FullName));
        Assert.That(refused.ParentSpanId, Is.EqualTo(spans.Ended(SpanRecorder.Caller)[0].SpanId));
    }

    [Test]
    [Slow]
    public async Task The_context_travels_over_gRPC()
    {
        await using var cluster = new HostedCluster(2);
        await cluster.StartAsync();
        using var spans = new SpanRecorder();
        using Activity request = spans.StartRequest("vendor=1");
        await Eventually.HoldsAsync(
            async () =>
            {
                int follower = 3 - await cluster.LeaderAsync();
                Task call = cluster.Node(follower).ForwardAsync("x"u8.ToArray()).AsTask();

                // An election may fail the call, or make this node the leader. The next round tries again.
                await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                return spans.Ended(SpanRecorder.Leader).Length > 0;
            },
            "the leader reports a span"
        );

        Activity leader = spans.Ended(SpanRecorder.Leader)[0];
        Activity caller = spans.Ended(SpanRecorder.Caller).Single(span => span.SpanId == leader.ParentSpanId);
        Assert.That(leader.GetTagItem(RaftDiagnostics.PeerTag), Is.EqualTo(caller.GetTagItem(RaftDiagnostics.NodeTag)));
        Assert.That(leader.TraceStateString, Is.EqualTo("vendor=1"));
    }

    private IEnumerable<Message> Traced() => _sent.Where(message => !message.TraceContexts.IsEmpty);

    private Task<ProposalResult> ForwardAsync(string command) =>
        Follower.ForwardAsync(NodeCluster.Command(command)).AsTask().WaitAsync(Eventually.Limit);
}
