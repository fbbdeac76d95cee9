using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>n1 leads, and the port probes of n3 pass, whoever answers there.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class StrangerDetectionTests : IPortIdentifier
{
    private readonly FakeLog _log = new();
    private readonly ManualTimeProvider _time = new();
    private volatile PortIdentity _atN3 = PortIdentity.Fleet;
    private int _tests;

    private FleetData Fleet => _log.State.View.Fleet;

    private bool IsDown => ServiceElectorate.IsDown(Fleet, "n3");

    [SetUp]
    public void CreateFleet()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _log.Send(FleetBuilder.Observe(3, isUp: true), proposer: 1);
        _log.Send(FleetBuilder.Observe(3, isUp: true), proposer: 2);
    }

    [TestCase(PortIdentity.Stranger, ControlState.Reachable, true)]
    [TestCase(PortIdentity.Stranger, ControlState.Unreachable, true)]
    [TestCase(PortIdentity.Silent, ControlState.Reachable, false)]
    [TestCase(PortIdentity.Silent, ControlState.Unreachable, true)]
    [TestCase(PortIdentity.Unknown, ControlState.Unreachable, false)]
    [TestCase(PortIdentity.Fleet, ControlState.Unreachable, false)]
    public async Task A_server_is_down_while_another_machine_answers_for_it(PortIdentity identity, ControlState control, bool isDown)
    {
        _log.Send(FleetBuilder.Judge(3, NodeHealth.Healthy, control));
        _atN3 = identity;
        await using RunningWork detection = Start();

        await TestAsync(times: 6);
        Assert.That(IsDown, Is.EqualTo(isDown));

        _atN3 = PortIdentity.Fleet;
        await TestAsync(times: 3);
        Assert.That(IsDown, Is.False);
    }

    [Test]
    public async Task An_overload_explains_the_silence_of_a_lost_server_for_some_minutes()
    {
        _log.Require(new Command { ReportOverload = new() { IsOverloaded = true } }, 3);
        Command loss = FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable);
        _atN3 = PortIdentity.Silent;
        await using RunningWork detection = Start();
        await new FleetProposer(_log.Leader!, _time).ProposeAsync(loss, term: 1, CancellationToken.None);

        await TestAsync(times: 6);
        Assert.That(IsDown, Is.False);

        _time.Advance(TimeSpan.FromMinutes(5));
        await _time.AdvanceUntilAsync(() => IsDown, "the silence counts");
    }

    [Test]
    public async Task A_server_that_reports_its_own_wrong_certificate_is_no_stranger()
    {
        var failure = new CheckResult("main", CheckResult.Certificate, CheckStage.Certificate, "it is for another name");
        _log.Require(new Command { ReportChecks = new ReportChecks { Results = { failure.ToRecord() } } }, 3);
        _atN3 = PortIdentity.Stranger;
        await using RunningWork detection = Start();

        await TestAsync(times: 6);

        Assert.That(IsDown, Is.False);
    }

    [Test]
    public async Task The_finding_ends_when_the_server_moves()
    {
        _atN3 = PortIdentity.Stranger;
        await using RunningWork detection = Start();
        await _time.AdvanceUntilAsync(() => IsDown, "the stranger is noticed");

        var move = new ServerAddress { Name = "n3", Address = "10.0.0.9" };
        _log.Require(new Command { RequestAddresses = new() { Servers = { move } } });
        _log.Require(new Command { MoveServers = new() { Servers = { move } } });

        Assert.That(Strangers.IsAt(Fleet, "n3"), Is.False);
    }

    Task<PortIdentity[]> IPortIdentifier.IdentifyAsync(IReadOnlyList<IPEndPoint> ports, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _tests);
        return Task.FromResult<PortIdentity[]>([
            .. ports.Select(port => port.Address.ToString() == "10.0.0.3" ? _atN3 : PortIdentity.Fleet),
        ]);
    }

    private Task TestAsync(int times)
    {
        int wanted = Volatile.Read(ref _tests) + times;
        return _time.AdvanceUntilAsync(() => Volatile.Read(ref _tests) >= wanted, $"{times} more tests have begun");
    }

    private RunningWork Start()
    {
        var raft = new FakeRaft(_log, id: 1);
        raft.Lead(1);
        return RunningWork.Start(
            new StrangerDetection(
                this,
                new ProbeBudget(),
                raft,
                _log.State,
                new FleetProposer(raft, _time),
                _time,
                NullLogger<StrangerDetection>.Instance
            )
        );
    }
}
