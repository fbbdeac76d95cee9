using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>n1 relays to n3, and n2 tests the path.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class OverloadedRelayTests : IWayCheck
{
    private volatile bool _isLate;
    private int _failures;

    [Test]
    public async Task A_relay_stays_open_while_one_of_its_ends_is_overloaded([Values(1UL, 3UL)] ulong end)
    {
        var fleet = new LoopbackFleet(servicePort: 443);
        fleet.Send(RelayFleet.Hide(), 3);
        fleet.Open();
        var time = new ManualTimeProvider();
        await using var probing = RunningWork.Start(
            new RelayProber(this, fleet.ReporterOf(2), fleet.RaftOf(2), fleet.State, time, NullLogger<RelayProber>.Instance)
        );
        await time.AdvanceUntilAsync(() => fleet.Relay.State == RelayState.Open, "the relay opens");

        fleet.Send(new Command { ReportOverload = new() { IsOverloaded = true } }, end);
        _isLate = true;
        await time.AdvanceUntilAsync(() => Volatile.Read(ref _failures) >= 6, "six tests fail");
        Assert.That(fleet.Relay.State, Is.EqualTo(RelayState.Open));

        fleet.Send(new Command { ReportOverload = new() }, end);
        await time.AdvanceUntilAsync(() => fleet.Relay.State == RelayState.Shut, "further failures close it");
    }

    Task<bool> IWayCheck.GetsThroughAsync(IPEndPoint place, CancellationToken cancellationToken)
    {
        Interlocked.Add(ref _failures, _isLate ? 1 : 0);
        return Task.FromResult(!_isLate);
    }
}
