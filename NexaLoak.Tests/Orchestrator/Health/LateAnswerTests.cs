using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Relays;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>n1 watches the engine of n3, which answers each probe after five seconds.</summary>
[Parallelizable]
internal sealed class LateAnswerTests
{
    private const int DelaySeconds = 5;

    [Test]
    public async Task A_busy_engine_stays_up_without_its_node_until_it_hangs([Values] bool hasNodeRestarted)
    {
        using var engine = new TcpListener(IPAddress.Parse("127.0.0.3"), 0);
        engine.Start();
        var fleet = new LoopbackFleet(((IPEndPoint)engine.LocalEndpoint).Port);
        fleet.Send(new Command { ReportOverload = new() { IsOverloaded = true } }, proposer: 3);
        var answers = new ServiceObservation
        {
            Target = "n3",
            IsUp = true,
            Answers = true,
        };
        fleet.Send(new Command { ReportServices = new() { Observations = { answers } } });
        var time = new ManualTimeProvider();
        var sightings = new OwnSightings();
        FakeRaft raft = fleet.RaftOf(1);
        Queue<Socket> backlog = [];
        await using var probing = RunningWork.Start(
            new ServiceProber(
                raft,
                fleet.State,
                new FleetProposer(raft, time),
                sightings,
                new HealthOptions(),
                time,
                NullLogger<ServiceProber>.Instance
            )
        );
        await ServeAsync(seconds: 10);

        fleet.Send(
            hasNodeRestarted ? new Command { ReportOverload = new() } : FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable),
            proposer: hasNodeRestarted ? 3UL : 1UL
        );
        await ServeAsync(seconds: 30);
        Assert.That(sightings.Newest["n3"].State, Is.EqualTo(ServiceState.Up));

        await time.AdvanceUntilAsync(() => sightings.Newest["n3"].State == ServiceState.Down, "the hang is noticed");
        backlog.ToList().ForEach(connection => connection.Dispose());

        async Task ServeAsync(int seconds)
        {
            for (int second = 0; second < seconds; second++)
            {
                await Eventually.Holds(engine.Pending, "the next probe arrives");
                backlog.Enqueue(await engine.AcceptSocketAsync());
                Assert.That(engine.Pending(), Is.False, "only a failed probe is repeated on several connections");
                if (backlog.Count > DelaySeconds)
                {
                    backlog.Dequeue().Dispose();
                }

                time.Advance(TimeSpan.FromSeconds(1));
            }
        }
    }

    [Test]
    public async Task A_late_answer_counts_for_a_limited_time_and_a_reset_not_at_all([Values] bool isReset)
    {
        using var engine = new TcpListener(IPAddress.Loopback, 0);
        engine.Start();
        var service = (IPEndPoint)engine.LocalEndpoint;
        var time = new ManualTimeProvider();
        using var late = new LateAnswers(time);
        using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await probe.ConnectAsync(service);
        late.Keep(service, probe);
        using (Socket accepted = await engine.AcceptSocketAsync())
        {
            accepted.LingerState = new LingerOption(enable: isReset, seconds: 0);
        }

        await Eventually.Holds(() => probe.Poll(0, SelectMode.SelectRead), "the connection ends");
        late.Collect();
        time.Advance(TimeSpan.FromSeconds(2));

        Assert.That(late.HasAnswered(service, within: TimeSpan.FromSeconds(3)), Is.EqualTo(!isReset));
        Assert.That(late.HasAnswered(service, within: TimeSpan.FromSeconds(1)), Is.False);
        Assert.That(probe.SafeHandle.IsClosed);
    }
}
