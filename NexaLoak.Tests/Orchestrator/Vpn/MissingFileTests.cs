using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What an operator is told when a server lacks a file that the template names.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class MissingFileTests
{
    [Test]
    public async Task The_status_and_the_alert_name_the_file_and_the_remedy()
    {
        FakeLog log = RolloutLog.Create(3);
        log.SetDocument(KeyLog.Template("${file:reality.key}"));
        new FakeRaft(log).Lead(1);
        var time = new ManualTimeProvider();
        await using var server = new RolloutServer(log, 3, time, isXray: true);
        await server.StartAsync();
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.DocumentUses.ContainsKey("n3"), "n3 reports the error");
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 2);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));

        FleetData fleet = log.State.View.Fleet;
        NodeView view = RolloutLog.LeaderView;
        string remedy = $"{Path.Combine(server.Folder, "reality.key")} is missing, and the VPN config references it. Copy it there";
        Assert.That(FleetSummary.Of(fleet, view).Verdict.You, Does.Contain(remedy).And.Not.Contain("Restart the VPN service"));
        Assert.That(Alarms.Of(fleet, view).Single(alarm => alarm.Server == "n3").Text, Does.Contain(remedy));
    }
}
