using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>n1 leads three voters, and reaches no UDP port until the firewalls are opened.</summary>
internal sealed class PortTesterTests : IReserveProbe
{
    private volatile bool _isOpen;

    [Test]
    public async Task The_closed_ports_of_the_other_servers_are_recorded_until_they_open(
        [Values] bool isOneOverloaded,
        [Values("true", "false")] string isReserve
    )
    {
        FakeLog log = RolloutLog.Create(servers: 3);
        log.Require(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        log.SetDocument(PathFleet.Preset.Replace("\"reserve\": true", $"\"reserve\": {isReserve}", StringComparison.Ordinal));
        log.Send(new Command { ReportOverload = new() { IsOverloaded = isOneOverloaded } }, 3);
        _isOpen = false;
        var time = new ManualTimeProvider();
        var raft = new FakeRaft(log, id: 1);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true });
        var paths = new OfferedPaths(PathFleet.SetupOf);
        await using var testing = RunningWork.Start(
            new PortTester(paths, this, raft, log.State, new FleetProposer(raft, time), time, NullLogger<PortTester>.Instance)
        );

        string[] expected = isOneOverloaded ? ["n2 2087/udp"] : ["n2 2087/udp", "n3 2087/udp"];
        await time.AdvanceUntilAsync(() => Closed().SequenceEqual(expected), "the closed ports are recorded");
        log.Require(
            new Command
            {
                JudgeService = new() { Name = "n2", IsDown = true },
            }
        );
        _isOpen = true;
        await time.AdvanceUntilAsync(() => !Closed().Any(), "the ports are open");

        IEnumerable<string> Closed() =>
            log.State.View.Fleet.Paths.SelectMany(server => server.Value.ClosedPorts.Select(port => $"{server.Key} {port}"));
    }

    Task<bool> IReserveProbe.AnswersAsync(IPAddress address, ClientServer entry, CancellationToken cancellationToken) =>
        Task.FromResult(_isOpen || !entry.IsDatagram);
}
