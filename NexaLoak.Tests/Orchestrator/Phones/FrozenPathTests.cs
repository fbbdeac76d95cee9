using System.Net;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Phones keep loading large pages while a censor freezes their connections. The output has the figures of the manual.</summary>
[Nightly]
[TestFixture(1)]
[TestFixture(3)]
internal sealed class FrozenPathTests(int servers) : PhoneFixture(servers)
{
    private const int PromisedSeconds = 120;
    private const double PromisedShare = 0.95;
    private const int FirstProvider = 40;

    private static readonly TimeSpan Watch = TimeSpan.FromMinutes(CampaignSetting.Read("PHONE_MINUTES", 1) ?? 8);
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(15);

    [Test]
    public async Task Each_app_leaves_a_frozen_path_and_stays_away()
    {
        Block[] blocks =
        [
            Block.FrozenTcp,
            Block.LateFrozenPort,
            Block.Fingerprint,
            .. Fleet.Servers.Count > 1 ? [Block.FrozenServer] : (Block[])[],
        ];
        (PhoneOptions Phone, Block Block)[] cases = [.. from block in blocks from app in Apps select (PhoneWith(app), block)];

        Outcome[] outcomes = await Task.WhenAll(cases.Select((one, index) => TryAsync(one.Phone, one.Block, index)));

        Array.ForEach(outcomes, outcome => TestContext.Error.WriteLine($"{Fleet.Servers.Count} | {outcome}"));
        Assert.That(outcomes.Where(outcome => outcome is not { Seconds: <= PromisedSeconds, Share: >= PromisedShare }), Is.Empty);
        Assert.That((await Fleet.CommandAsync("status")).Output, Does.Contain($"{FirstProvider}.0.0.0/16").And.Contain("stall on"));
    }

    private static async Task<Outcome> TryAsync(PhoneOptions options, Block block, int index)
    {
        await Task.Delay(TimeSpan.FromSeconds(2 * index));

        // In a network of its own, no phone gains from the stalls of another.
        await using Phone phone = await Phone.StartAsync(
            options with
            {
                Carrier = options.Carrier with { Provider = FirstProvider + index },
            }
        );
        var inUse = IPAddress.Parse((await phone.BrowseAsync(3 * Pace, Pace))[^1]);
        phone.Line.Firewall.Drop(flow => block.Matches(flow, inUse));
        double seconds = await Browsing.SecondsOfflineAsync(phone.RequestLargePageAsync, Pace / 5, TimeSpan.FromMinutes(4));

        List<CommandResult> pages = [];
        using var timer = new PeriodicTimer(Pace);
        while (pages.Count < Watch / Pace && await timer.WaitForNextTickAsync())
        {
            pages.Add(await phone.RequestLargePageAsync(seconds: 10));
        }

        double megabytes = await phone.MegabytesPerDayAsync(() => Task.Delay(TimeSpan.FromMinutes(2)));
        return new Outcome($"{options.App} | {block.Title}", seconds, pages.Average(page => page.IsSuccess ? 1 : 0), megabytes);
    }

    private sealed record Outcome(string Case, double Seconds, double Share, double Megabytes)
    {
        public override string ToString() => $"{Case} | {Seconds:0} s | {Share:P0} of later pages | {Megabytes:0} MB a day";
    }
}
