using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Probe;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>A poisoned name and throttling, from the probe's checks to the status.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class InterferenceTests
{
    [TestCase("203.0.113.2", false)]
    [TestCase("203.0.113.1", false, Description = "A cache still has the former address.")]
    [TestCase("10.10.34.35", true)]
    [TestCase(nameof(SocketError.HostNotFound), true)]
    [TestCase(nameof(SocketError.TryAgain), false)]
    public async Task A_name_is_poisoned_if_the_resolver_leads_elsewhere_or_denies_it(string answer, bool isPoisoned)
    {
        var check = new NameCheck(
            (_, _) =>
                IPAddress.TryParse(answer, out IPAddress? address)
                    ? Task.FromResult<IPAddress[]>([address])
                    : throw new SocketException((int)Enum.Parse<SocketError>(answer))
        );
        await check.IsPoisonedAsync("vpn.example.com", [IPEndPoint.Parse("203.0.113.1:443")], default);

        Assert.That(await check.IsPoisonedAsync("vpn.example.com", [IPEndPoint.Parse("203.0.113.2:443")], default), Is.EqualTo(isPoisoned));
    }

    [Slow]
    [TestCase(ObserversPage.SpeedBytes / 2, true)]
    [TestCase(ObserversPage.SpeedBytes, false)]
    [TestCase(ObserversPage.Length, false, Description = "An earlier version sends the short page.")]
    public async Task A_server_is_throttled_if_only_a_part_of_the_download_arrives_in_time(int bytes, bool isThrottled)
    {
        int port = Alone.FreePort();
        using var server = new LoopbackServer(port, async (stream, stop) =>
        {
            await stream.WriteAsync((byte[])[.. "HTTP/1.1 200 OK\r\n\r\n"u8, .. new byte[bytes]], stop);
            await stream.CopyToAsync(Stream.Null, stop);
        });
        var page = new PageAddress("vpn.example.com", "page", IsTls: false, Pin: []);

        Assert.That(
            await new SpeedCheck().IsThrottledAsync(new IPEndPoint(IPAddress.Loopback, port), page, default),
            Is.EqualTo(isThrottled)
        );
    }

    [Test]
    public void The_status_shows_the_warnings_of_the_last_round_once_the_upgrade_is_finished([Values] bool isFinished)
    {
        var fleet = new BannedFleet(2);
        ReportReach report = fleet.Report("AS1", ReachClass.Ok, round: 1).ReportReach;
        report.Warnings = new ProbeWarnings { PoisonedName = "vpn.example.com", ThrottledServers = { "n2", "unknown" } };
        var origin = new CommandOrigin(1, 1, FleetBuilder.Time);
        FleetData state = fleet.Fleet with { AgreedKinds = isFinished ? CommandKinds.Known : CommandKinds.Baseline };

        state = state with { Bans = FleetBans.From(BanCommands.Report(state, report, origin).Fleet.Bans.ToRecord()) };

        string[] expected = ["The name vpn.example.com appears poisoned in AS1 (XX)", "Downloads from n2 appear throttled in AS1 (XX)"];
        Assert.That(InterferenceFindings.Of(state, FleetBuilder.Time).Select(one => one.Headline), Is.EqualTo(isFinished ? expected : []));
        state = BanCommands.Report(state, fleet.Report("AS1", ReachClass.Ok, round: 2).ReportReach, origin).Fleet;
        Assert.That(InterferenceFindings.Of(state, FleetBuilder.Time), Is.Empty);
    }
}
