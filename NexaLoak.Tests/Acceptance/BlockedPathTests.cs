using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Real cores hold the profile of a default fleet while a censor blocks it. The output has the figures of the manual.</summary>
[Acceptance]
[Nightly]
[TestFixture(1)]
[TestFixture(3)]
public sealed class BlockedPathTests(int servers)
{
    private const string Xray = "xray";

    private static readonly Rule Port = new("port 443", _ => "-p tcp --sport 443");
    private static readonly Rule Name = new("the name", _ => "-m connmark --mark 1");
    private static readonly Rule Dns = new("DNS answers", _ => "-p udp --sport 53");
    private static readonly Rule Udp = new("all UDP", _ => "-p udp ! --sport 53");
    private static readonly Rule Tcp = new("all TCP", _ => "-p tcp");
    private static readonly Rule Address = new("one address", inUse => $"--source {inUse}");

    private static readonly TimeSpan PromisedTime = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PromisedForXrayServer = TimeSpan.FromSeconds(30);

    private World _world = null!;
    private SmallFleet _fleet = null!;
    private int _devices;

    [OneTimeSetUp]
    public async Task CreateFleetAsync()
    {
        Prerequisites.Program("iptables");
        _world = await World.StartAsync();
        _fleet = await SmallFleet.CreateAsync(_world);
        while (_fleet.Servers.Count < servers)
        {
            await _fleet.GrowAsync();
        }
    }

    [OneTimeTearDown]
    public async Task RemoveFleetAsync()
    {
        if (_world is not null)
        {
            await _world.DisposeAsync();
        }
    }

    [Test]
    public async Task An_app_is_cheap_and_survives_each_rule_and_each_pair([Values(Xray, "sing-box", "mihomo")] string core)
    {
        Prerequisites.Program(core);
        Rule[] rules = [Port, Name, Dns, Udp, Tcp, .. servers > 1 ? [Address] : (Rule[])[]];
        IEnumerable<Rule[]> pairs = rules.SelectMany((first, index) => rules[(index + 1)..].Select(second => (Rule[])[first, second]));
        Rule[][] blocks = [.. rules.Chunk(1), .. pairs];

        Task<double[]> traffic = Task.WhenAll(MeasureTrafficAsync(core, isUsed: false), MeasureTrafficAsync(core, isUsed: true));
        Outcome[] outcomes = await Task.WhenAll(blocks.Select((block, index) => TryAsync(core, block, TimeSpan.FromSeconds(2 * index))));
        double[] megabytes = await traffic;

        Array.ForEach(outcomes, outcome => _world.Report($"{servers} | {core} | {outcome}"));
        _world.Report($"{servers} | {core} | MB a day: {megabytes[0]:0} unused, {megabytes[1]:0} with a page each minute");
        Assert.That(outcomes.Where(outcome => !IsAsPromised(core, outcome)), Is.Empty);
        Assert.That(megabytes[0], Is.AtMost(core == Xray ? 50 : 100));
    }

    // Only REALITY can send another name than that of the certificate, and it admits only Xray.
    private static bool LeavesNoPath(string core, Rule[] block) =>
        block.Contains(Udp) && (block.Contains(Tcp) || (block.Contains(Name) && core != Xray));

    private static bool IsAsPromised(string core, Outcome outcome) =>
        LeavesNoPath(core, outcome.Block)
            ? outcome.Page is null
            : outcome.Updates
                && outcome.Page <= (core == Xray && outcome.Block.SequenceEqual([Address]) ? PromisedForXrayServer : PromisedTime);

    private UserDevice NewDevice(string core) => new(_world, core, _fleet.Subscription, Interlocked.Increment(ref _devices));

    private async Task<Outcome> TryAsync(string core, Rule[] block, TimeSpan start)
    {
        await Task.Delay(start);
        using UserDevice device = NewDevice(core);
        await device.ConnectAsync();

        // An app probes its reserves at its start, so the block begins soon after a later round.
        await device.BrowseAsync(pages: 2, TimeSpan.FromSeconds(core == Xray ? 19 : 21));
        string inUse = await device.LoadPageAsync();
        await Task.WhenAll(block.Select(rule => device.BlockAsync(rule.Match(inUse))));
        TimeSpan? page = await device.TimeToPageAsync(1.5 * PromisedTime);
        return new Outcome(block, page, page is not null && await device.UpdatesAsync());
    }

    private async Task<double> MeasureTrafficAsync(string core, bool isUsed)
    {
        TimeSpan minute = TimeSpan.FromMinutes(1);
        using UserDevice device = NewDevice(core);
        await device.ConnectAsync();

        // An app probes all members at its start, and for a while after its last use.
        await (isUsed ? device.BrowseAsync(pages: 1, 0.9 * minute) : Task.Delay(minute));
        return await device.MegabytesPerDayAsync(() => isUsed ? device.BrowseAsync(pages: 2, minute) : Task.Delay(2 * minute));
    }

    private sealed record Rule(string Title, Func<string, string> Match);

    private sealed record Outcome(Rule[] Block, TimeSpan? Page, bool Updates)
    {
        public override string ToString() =>
            $"{string.Join(" and ", Block.Select(rule => rule.Title))} | {(Page is { } time ? $"{time.TotalSeconds:0} s" : "no page")}"
            + $" | {(Updates ? "updated" : "not updated")}";
    }
}
