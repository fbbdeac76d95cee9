using System.Net;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>What is read of an engine's counters.</summary>
public sealed class TrafficMeterTests
{
    private const string Sent = "user>>>nexaloak-user-7-0a1b2c3d>>>traffic>>>uplink";

    [Test]
    public async Task An_engine_counts_from_its_start_on_and_one_that_an_earlier_run_has_left_not_at_all()
    {
        using var folder = new TempDirectory();
        VpnSite site = SiteIn(folder);
        var counter = new EngineCount { Name = Sent, Value = 100 };
        await using WebApplication engine = await ListenAsync(site, counter);
        var book = new TrafficBook([], 1, _ => { });
        using var meter = new TrafficMeter(site, book, new ManualTimeProvider());

        await meter.ReadAsync(CancellationToken.None);
        Assert.That(book.Next(ServerTraffic.None), Is.Null, "the run that started it has counted that");

        await meter.BeginAsync();
        Assert.That(await meter.ReadAsync(CancellationToken.None), Is.True);
        counter.Value = 130;
        Assert.That(await meter.ReadAsync(CancellationToken.None), Is.True);
        Assert.That(book.Next(ServerTraffic.None)!.Parts.Sum(part => (long)part.Up), Is.EqualTo(130));
    }

    [Test]
    public async Task Padding_counts_for_the_server_but_not_for_the_user()
    {
        using var folder = new TempDirectory();
        VpnSite site = SiteIn(folder);
        var counter = new EngineCount { Name = Sent.Replace("uplink", "downlink", StringComparison.Ordinal), Value = 33_000 };
        await using WebApplication engine = await ListenAsync(site, counter);
        var book = new TrafficBook([], 1, _ => { });
        using var meter = new TrafficMeter(site, book, new ManualTimeProvider());
        await meter.BeginAsync();

        meter.Padding.Add(user: 7, 32_000);
        await meter.ReadAsync(CancellationToken.None);

        TrafficPart part = book.Next(ServerTraffic.None)!.Parts.Single();
        Assert.That((part.Down, part.UsersDown.Single()), Is.EqualTo((33_000, 1_000)));
    }

    [Test]
    public async Task An_engine_that_is_ended_serves_nobody_while_its_last_reading_is_saved()
    {
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        VpnSite site = SiteIn(folder);
        await using WebApplication api = await ListenAsync(site, new EngineCount { Name = Sent, Value = 100 });
        await using ChildProcess engine = await launcher.StartAsync("an engine", ["/bin/sleep", "600"]);
        var hadEnded = new List<bool>();
        using var meter = new TrafficMeter(site, new TrafficBook([], 1, _ => hadEnded.Add(engine.Exited.IsCompleted)), new ManualTimeProvider());

        await meter.BeginAsync();
        await meter.EndAsync(engine);

        Assert.That(hadEnded, Is.EqualTo([true]));
    }

    [Test]
    public async Task The_next_node_counts_each_byte_of_an_adopted_engine_once()
    {
        using var folder = new TempDirectory();
        VpnSite site = SiteIn(folder);
        var counter = new EngineCount { Name = Sent, Value = 100 };
        await using WebApplication engine = await ListenAsync(site, counter);
        var book = new TrafficBook([], 1, _ => { });
        ByteString saved = ByteString.Empty;

        foreach (long total in (long[])[100, 130, 130, 175])
        {
            counter.Value = total;
            using var meter = new TrafficMeter(site, book, new ManualTimeProvider());
            await meter.ResumeAsync(saved, reading => Task.FromResult(saved = reading));
            await meter.ReadAsync(CancellationToken.None);
        }

        Assert.That(book.Next(ServerTraffic.None)!.Parts.Sum(part => (long)part.Up), Is.EqualTo(175));
    }

    private static VpnSite SiteIn(TempDirectory folder) => new("n1", IPAddress.Loopback, folder.Path, folder.Path, []) { UsersSocket = Path.Combine(folder.Path, "api.sock") };

    private static Task<WebApplication> ListenAsync(VpnSite site, EngineCount counter) =>
        EngineDouble.ListenAsync(site.UsersSocket, (_, _) => new QueryStatsResponse { Stat = { counter } }.ToByteArray());
}
