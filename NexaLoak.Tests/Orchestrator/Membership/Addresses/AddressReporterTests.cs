using System.Net;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Addresses;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AddressReporterTests : ILocalAddresses
{
    private const string Public = "203.0.113.1";

    private volatile string _local = Public;

    public IReadOnlyList<LocalAddress> Read() => [new(IPAddress.Parse(_local), HasGateway: true)];

    [TestCase("203.0.113.2")]
    [TestCase("192.168.0.2")]
    public async Task A_voter_reports_its_address_during_an_upgrade_and_restarts_when_that_is_replaced(string replacement)
    {
        using var directory = new TempDirectory();
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        log.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.ClaimAddress));
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true });
        var standing = new Standing(directory.Path, isFounder: true, certificateFile: "");
        var own = new OwnAddress(SavedAddress.First(Public, Read()), new AddressFile(directory.Path), this);
        var lifetime = new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance);
        using var reporter = new AddressReporter(
            own,
            standing,
            raft,
            log.State,
            new FleetProposer(raft, time),
            lifetime,
            time,
            NullLogger<AddressReporter>.Instance
        );
        await reporter.StartAsync(CancellationToken.None);
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes["n1"].Address == Public, "the fleet has the address");
        Assert.That(standing.WantsRestart, Is.False);

        _local = replacement;

        await time.AdvanceUntilAsync(() => lifetime.ApplicationStopping.IsCancellationRequested, "the node stops");
        Assert.That(standing.WantsRestart);
    }
}
