using System.Collections.Concurrent;
using System.Net;
using Grpc.Core;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>Which voter an exit node asks for a subscription. The clock stands still unless a test moves it.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class VoterRaceTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    private readonly ManualTimeProvider _time = new();
    private readonly ConcurrentQueue<int> _asked = new();
    private readonly VoterRace _race;

    public VoterRaceTests() => _race = new VoterRace(_time);

    [Test]
    public async Task A_silent_voter_costs_one_head_start_and_is_then_not_asked_first()
    {
        Task<SubscribeReply> first = RunAsync(expectsCurrent: true, "silent", "silent", "current");
        Assert.That(_asked, Is.EqualTo([0]));
        _time.Advance(VoterRace.HeadStart);
        Assert.That((await first).Body, Is.EqualTo("2"));

        _asked.Clear();
        Assert.That((await RunAsync(expectsCurrent: true, "silent", "silent", "current")).Body, Is.EqualTo("2"));
        Assert.That(_asked, Is.EqualTo([2]));
    }

    [TestCase("refuses")]
    [TestCase("stale")]
    public async Task Another_voter_answers_at_once_in_place_of_one_that(string fault) =>
        Assert.That((await RunAsync(expectsCurrent: true, fault, "silent", "current")).Body, Is.EqualTo("2"));

    [Test]
    public async Task Without_a_quorum_a_stale_answer_ends_the_wait() =>
        Assert.That((await RunAsync(expectsCurrent: false, "refuses", "silent", "stale")).Body, Is.EqualTo("2"));

    [Test]
    public async Task A_stale_answer_is_better_than_none()
    {
        Task<SubscribeReply> race = RunAsync(expectsCurrent: true, "stale", "silent");
        _time.Advance(Limit);
        Assert.That((await race).Body, Is.EqualTo("0"));
    }

    [Test]
    public void Without_an_answer_each_voter_is_named_by_its_address()
    {
        Task<SubscribeReply> race = RunAsync(expectsCurrent: true, "refuses", "silent");
        _time.Advance(Limit);
        Assert.That(
            () => race.WaitAsync(Eventually.Limit),
            Throws.TypeOf<OperatorException>().With.Message.EqualTo("No voter answers. 127.0.0.1:0: Refused. 127.0.0.1:1: timed out.")
        );
    }

    private Task<SubscribeReply> RunAsync(bool expectsCurrent, params string[] voters) =>
        _race
            .RunAsync(
                voters.Select((_, index) => new IPEndPoint(IPAddress.Loopback, index)),
                async (voter, end) =>
                {
                    _asked.Enqueue(voter.Port);
                    string behavior = voters[voter.Port];
                    if (behavior == "silent")
                    {
                        await Task.Delay(Timeout.Infinite, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }

                    return behavior is "silent" or "refuses"
                        ? throw new RpcException(new Status(StatusCode.Unavailable, "Refused."))
                        : new SubscribeReply { Body = $"{voter.Port}", IsStale = behavior == "stale" };
                },
                expectsCurrent,
                Limit,
                CancellationToken.None
            )
            .WaitAsync(Eventually.Limit);
}
