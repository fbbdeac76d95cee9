using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Threading.Channels;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.Sessions;

namespace NexaLoak.Tests.Sessions;

/// <summary>The HTTP client in virtual time. Each test decides when and how a request is answered.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class HttpFailoverTests
{
    [Test]
    public async Task After_a_second_of_silence_it_asks_the_next_node_and_keeps_the_first_to_reply([Values] bool isOnlySlow)
    {
        using var nodes = new Nodes();
        await using RaftClient client = nodes.Connect("a", "b", "c");
        (Task call, Request first, Request second) = await nodes.DuplicateAsync(client);
        (Request winner, Request loser) = isOnlySlow ? (first, second) : (second, first);
        nodes.Apply(loser.Body);
        winner.Answer(nodes.Apply(winner.Body));
        await call;

        Assert.That((first.Host, second.Host, nodes.Machine.Commands.Length), Is.EqualTo(("a", "b", 1)));
        call = client.ProposeAsync(NodeCluster.Command("y")).AsTask();
        Request next = await nodes.NextAsync();
        next.Answer(nodes.Apply(next.Body));
        await call;
        Assert.That(next.Host, Is.EqualTo(winner.Host));
    }

    [Test]
    public async Task A_command_whose_session_expires_between_two_copies_is_not_repeated_in_a_new_session()
    {
        using var nodes = new Nodes();
        await using RaftClient client = nodes.Connect("a", "b");
        (Task call, Request first, Request second) = await nodes.DuplicateAsync(client);
        nodes.Apply(first.Body);
        nodes.Apply(SessionCodec.Encode(SessionCommand.Open(nodes.Time.GetUtcNow().AddDays(1))));
        second.Answer(nodes.Apply(second.Body));
        await Assert.ThatAsync(() => call, Throws.TypeOf<SessionExpiredException>().With.Property("OutcomeUnknown").True);
    }

    [Test]
    public async Task A_refusal_of_one_copy_leaves_the_outcome_unknown()
    {
        using var nodes = new Nodes();
        await using RaftClient client = nodes.Connect("a", "b");
        (Task call, _, Request second) = await nodes.DuplicateAsync(client);
        second.Answer([], HttpStatusCode.Conflict);
        await Assert.ThatAsync(() => call, Throws.TypeOf<OutcomeUnknownException>());
    }

    [TestCase("The command is malformed, or too new for state machine version 1.", ExpectedResult = "b")]
    [TestCase("The command needs state machine version 2, but version 1 is active.", ExpectedResult = "a")]
    public async Task<string> It_leaves_a_node_that_cannot_read_its_command(string refusal)
    {
        using var nodes = new Nodes();
        await using RaftClient client = nodes.Connect("a", "b");
        Task refused = client.ProposeAsync(NodeCluster.Command("x")).AsTask();
        Request open = await nodes.NextAsync();
        open.Answer(nodes.Apply(open.Body));
        (await nodes.NextAsync()).Answer(Encoding.UTF8.GetBytes(refusal), HttpStatusCode.Conflict);
        await Assert.ThatAsync(() => refused, Throws.TypeOf<ProposalDroppedException>());

        Task call = client.ProposeAsync(NodeCluster.Command("x")).AsTask();
        Request next = await nodes.NextAsync();
        next.Answer(nodes.Apply(next.Body));
        await call;
        return next.Host;
    }

    [Test]
    public async Task One_URL_leaves_a_silent_HTTP2_connection()
    {
        using var nodes = new Nodes();
        nodes.Http.DefaultRequestVersion = HttpVersion.Version20;
        await using RaftClient client = nodes.Connect("all");
        (Task call, Request first, Request second) = await nodes.DuplicateAsync(client);
        second.Answer(nodes.Apply(second.Body));
        await call;
        Assert.That((first.Version, second.Version), Is.EqualTo((HttpVersion.Version20, HttpVersion.Version11)));
    }

    private sealed record Request(string Host, Version Version, byte[] Body)
    {
        public TaskCompletionSource<(byte[], HttpStatusCode)> Response { get; } = new();

        public void Answer(byte[] body, HttpStatusCode status = HttpStatusCode.OK) => Response.SetResult((body, status));
    }

    private sealed class HeldTimers : TimeProvider
    {
        private readonly ConcurrentQueue<(ITimer Timer, TimeSpan Due)> _timers = [];

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timers.Enqueue((timer, dueTime));
            return timer;
        }

        public void FireUpTo(TimeSpan limit)
        {
            foreach ((ITimer timer, _) in _timers.Where(held => held.Due <= limit))
            {
                timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private sealed class Nodes : HttpMessageHandler
    {
        private readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();
        private readonly SessionStateMachine _sessions;
        private ulong _index;

        public Nodes() => (_sessions, Http) = (SessionStateMachine.Over(Machine), new HttpClient(this, disposeHandler: false));

        public JournalMachine Machine { get; } = new();

        public HeldTimers Time { get; } = new();

        public HttpClient Http { get; }

        public RaftClient Connect(params string[] hosts) =>
            new(new SessionSender(Http, [.. hosts.Select(static host => new Uri($"https://{host}/commands"))], options: null, Time));

        public byte[] Apply(byte[] command) => _sessions.Apply(new Entry(1, ++_index, EntryType.Command, command)).ToArray();

        public Task<Request> NextAsync() => _requests.Reader.ReadAsync().AsTask().WaitAsync(Eventually.Limit);

        /// <summary>Opens the session, and leaves a command unanswered until it is sent again.</summary>
        public async Task<(Task Call, Request First, Request Second)> DuplicateAsync(RaftClient client)
        {
            Task call = client.ProposeAsync(NodeCluster.Command("x")).AsTask().WaitAsync(Eventually.Limit);
            Request open = await NextAsync();
            open.Answer(Apply(open.Body));
            Request first = await NextAsync();
            Time.FireUpTo(TimeSpan.FromSeconds(1.01));
            return (call, first, await NextAsync());
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var received = new Request(
                request.RequestUri!.Host,
                request.Version,
                await request.Content!.ReadAsByteArrayAsync(cancellationToken)
            );
            await _requests.Writer.WriteAsync(received, cancellationToken);
            (byte[] body, HttpStatusCode status) = await received.Response.Task.WaitAsync(cancellationToken);
            return new(status) { Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/octet-stream") } } };
        }
    }
}
