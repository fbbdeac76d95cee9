using System.Collections.Concurrent;
using NexaLoak.Benchmarks.Phones.Device;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>Phones hold the profile of a default fleet while a censor blocks it. The output has the figures of the manual.</summary>
[Long]
[TestFixture(1)]
[TestFixture(3, Category = "Nightly")]
internal sealed class BlockedPathTests(int servers) : PhoneFixture(servers)
{
    private const int PromisedSeconds = 60;
    private const int PromisedMegabytes = 100;

    [Test]
    public async Task Xray_survives_a_block_of_port_443_that_stops_a_plain_link()
    {
        await using Phone link = await Phone.StartAsync(PhoneWith(App.VisionLink));
        await using Phone profile = await Phone.StartAsync(PhoneWith(App.Xray));

        Array.ForEach([link, profile], phone => phone.Line.Firewall.Drop(flow => Block.Port.Matches(flow, flow.Remote.Address)));

        Assert.That((await link.RequestPageAsync(seconds: 10)).IsSuccess, Is.False);
        Assert.That(Fleet.Servers.SelectMany(server => server.Addresses), Does.Contain(await profile.LoadPageAsync()));
    }

    [Test]
    [Nightly]
    public async Task An_app_is_cheap_and_survives_each_rule_and_each_pair([ValueSource(nameof(Apps))] App app)
    {
        PhoneOptions phone = PhoneWith(app);
        Block[] rules = [.. Block.All.Where(rule => rule != Block.Vision && (rule != Block.Address || Fleet.Servers.Count > 1))];
        IEnumerable<Block[]> pairs = rules.SelectMany((first, index) => rules[(index + 1)..].Select(second => (Block[])[first, second]));
        Block[][] blocks = [.. rules.Chunk(1), [Block.Vision], .. pairs];

        Task<double[]> traffic = Task.WhenAll(MeasureTrafficAsync(phone, isUsed: false), MeasureTrafficAsync(phone, isUsed: true));
        Outcome[] outcomes = await Task.WhenAll(blocks.Select((block, index) => TryAsync(phone, block, TimeSpan.FromSeconds(2 * index))));
        double[] megabytes = await traffic;

        Array.ForEach(outcomes, outcome => Report($"{outcome}"));
        Report($"MB a day: {megabytes[0]:0} unused, {megabytes[1]:0} with a page each minute");
        Assert.That(outcomes.Where(outcome => !IsAsPromised(app, outcome)), Is.Empty);
        Assert.That(megabytes[0], Is.AtMost(PromisedMegabytes));

        // At its default verbosity, the runner shows only the error stream.
        void Report(string text) => TestContext.Error.WriteLine($"{Fleet.Servers.Count} | {app} | {text}");
    }

    [Test]
    [Nightly]
    public async Task The_block_of_Vision_spares_XHTTP_on_the_same_port()
    {
        await using Phone vision = await Phone.StartAsync(PhoneWith(App.VisionLink));
        await using Phone xhttp = await Phone.StartAsync(PhoneWith(App.Link("XHTTP link", "type=xhttp")));

        Array.ForEach([vision, xhttp], phone => phone.Line.Firewall.Drop(flow => Block.Vision.Matches(flow, flow.Remote.Address)));

        await xhttp.LoadPageAsync();
        Assert.That((await vision.RequestPageAsync(seconds: 10)).IsSuccess, Is.False);
    }

    // After a change of network, each further connection would fail requests for five seconds.
    [Test]
    [Nightly]
    public async Task XHTTP_carries_many_requests_on_one_connection()
    {
        await using Phone phone = await Phone.StartAsync(PhoneWith(App.Xray));
        ConcurrentQueue<Flow> passed = [];
        phone.Line.Firewall.Drop(flow => !flow.IsTcp || Block.Vision.Matches(flow, flow.Remote.Address));
        await phone.LoadPageAsync();
        phone.Line.Firewall.Drop(flow =>
        {
            passed.Enqueue(flow);
            return false;
        });

        string[] parallel = "--http1.1 --parallel --parallel-immediate --parallel-max 70 --output page-#1".Split();
        (await phone.RequestAsync(seconds: 60, [.. parallel, $"https://{Names.Ipv4Site}/bytes/30000?[1-70]"])).Require();

        // The probes of Vision pass too, until their handshakes end.
        IEnumerable<Flow> established = passed.Distinct().Where(flow => flow.FirstRecordSize is not null);
        Assert.That(established.Count(flow => !Block.Vision.Matches(flow, flow.Remote.Address)), Is.EqualTo(1));
    }

    // Only REALITY can send another name than that of the certificate, and it admits only Xray.
    private static bool LeavesNoPath(App app, Block[] rules) =>
        rules.Contains(Block.Udp) && (rules.Contains(Block.Tcp) || (rules.Contains(Block.Name) && app != App.Xray));

    private static bool IsAsPromised(App app, Outcome outcome) =>
        LeavesNoPath(app, outcome.Rules) ? double.IsInfinity(outcome.Seconds) : outcome is { Updates: true, Seconds: <= PromisedSeconds };

    private static async Task<Outcome> TryAsync(PhoneOptions options, Block[] rules, TimeSpan start)
    {
        await Task.Delay(start);
        await using Phone phone = await Phone.StartAsync(options);

        // An app probes its reserves at its start, so the block begins after a later round.
        double seconds = await Block.SecondsToSurviveAsync(phone, before: TimeSpan.FromSeconds(42), rules);
        CommandResult? profile = double.IsFinite(seconds) ? await phone.FetchAsync() : null;
        bool updates = profile is { IsSuccess: true } && profile.Output.Contains("vless", StringComparison.Ordinal);
        return new Outcome(rules, seconds, updates, updates || profile is null ? "" : $"\n{profile.Errors}{phone.Host.LogTails}");
    }

    private static async Task<double> MeasureTrafficAsync(PhoneOptions options, bool isUsed)
    {
        TimeSpan minute = TimeSpan.FromMinutes(1);
        await using Phone phone = await Phone.StartAsync(options);

        // An app probes all members at its start, and for a while after its last use.
        await (isUsed ? phone.BrowseAsync(0.9 * minute, pause: 0.9 * minute) : Task.Delay(minute));
        return await phone.MegabytesPerDayAsync(() => isUsed ? phone.BrowseAsync(2 * minute, pause: minute) : Task.Delay(2 * minute));
    }

    private sealed record Outcome(Block[] Rules, double Seconds, bool Updates, string UpdateErrors)
    {
        public override string ToString() =>
            $"{string.Join(" and ", Rules.Select(rule => rule.Title))} | {(double.IsFinite(Seconds) ? $"{Seconds:0} s" : "no page")}"
            + $" | {(Updates ? "updated" : "not updated")}{UpdateErrors}";
    }
}
