using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

internal sealed class DocumentAnnouncerTests
{
    [Test]
    public async Task The_fleet_knows_by_which_document_each_server_runs_and_why_not_by_the_newest()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        var raft = new FakeRaft(log, id: 2);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        var vpn = new VpnReporter(new VpnSettings(443) { Run = VpnRun.Child });
        vpn.OnAccepted(1, "V2Ray 4.34.0");
        using (await StartAsync(vpn))
        {
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
            Assert.That(raft.Forwarded, Is.Zero, "older nodes would not understand it");

            log.Send(FleetBuilder.Agree());
            Set("{}");
            await UntilAsync(new DocumentUse(1, ""));
            Set("{ }");
            vpn.OnRefused("no site.key");
            await UntilAsync(new DocumentUse(1, "no site.key"));
        }

        int said = raft.Forwarded;
        vpn = new VpnReporter(new VpnSettings(443) { Run = VpnRun.Child });
        using (await StartAsync(vpn))
        {
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
            Assert.That(raft.Forwarded, Is.EqualTo(said), "after a new start all is as it was, until the node knows better");
            vpn.OnAccepted(2, "V2Ray 4.34.0");
            await UntilAsync(new DocumentUse(2, ""));
        }

        using (await StartAsync(new VpnReporter(new VpnSettings(443))))
        {
            await UntilAsync(null);
        }

        async Task<DocumentAnnouncer> StartAsync(VpnReporter reporter)
        {
            var announcer = new DocumentAnnouncer(
                reporter, raft, log.State, new FleetProposer(raft, time), time, NullLogger<DocumentAnnouncer>.Instance);
            await announcer.StartAsync(CancellationToken.None);
            return announcer;
        }

        void Set(string document)
        {
            var set = new SetVpnConfiguration { Document = document, Replaces = log.State.View.Fleet.Vpn.Version };
            Assert.That(log.Send(new Command { SetVpnConfiguration = set }).Accepted, Is.True);
        }

        Task UntilAsync(DocumentUse? expected) =>
            time.AdvanceUntilAsync(() => log.State.View.Fleet.DocumentUses.GetValueOrDefault("n2") == expected, $"the fleet knows of {expected}");
    }
}
