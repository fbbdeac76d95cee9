using System.Diagnostics;
using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The manual's first fleet moves to the Xray on <c>PATH</c> and the REALITY preset. Skipped without an Xray.</summary>
[Acceptance]
[FaultCampaign]
public sealed class XrayFleetTests
{
    private const string ThirdParty = "api.cloudflare.com:8443";
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    private World _world = null!;
    private Server _n1 = null!;

    [Test]
    public async Task Links_survive_a_stopped_node_and_a_ban_and_probes_spare_a_third_party_target()
    {
        string xray = Prerequisites.Program("xray");
        await using World world = _world = await World.StartAsync();
        Uri subscription = await FirstFleet.SetUpAsync(world);
        _n1 = await world.ServerAsync("n1");
        await _n1.CopyAsync(xray, "xray");
        await RollOutAsync("nexaloak vpn engine install ./xray");
        await RollOutAsync("nexaloak vpn preset reality");
        await FirstFleet.AssertServesAsync(world, subscription, FirstFleet.Servers);
        Uri[] links = LinksIn(await _n1.RunAsync("nexaloak users add bob"));
        Assert.That(links.Select(link => link.Query), Has.Exactly(4).Contains("flow=xtls-rprx-vision").And.One.Contains("type=xhttp"));

        Server n2 = await world.ServerAsync("n2");
        await n2.WaitAsync("nexaloak users show bob");
        await AssertServesAsync(links, n2.Address);
        await n2.RunAsync("systemctl stop nexaloak");
        await AssertServesAsync(links, n2.Address);
        await n2.RunAsync("systemctl start nexaloak");
        world.Report("new connections work while the node is stopped");

        await AssertServesAsync(links, await ReplaceBannedServerAsync("n3"));
        world.Report("the replacement of a banned server serves the same links");

        await AssertProbesAreLimitedAsync();
    }

    private static Uri[] LinksIn(string printed) => [.. Regex.Matches(printed, @"vless://\S+").Select(link => new Uri(link.Value))];

    private async Task RollOutAsync(string command)
    {
        _world.Report(await _n1.RunAsync(command));
        await _n1.RunAsync("nexaloak vpn rollout --wait");
    }

    private async Task AssertServesAsync(Uri[] links, string address)
    {
        foreach (Uri link in links)
        {
            using VpnClient client = await VpnClient.ConnectAsync(_world, link, address);
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(address));
        }
    }

    private async Task<string> ReplaceBannedServerAsync(string name)
    {
        string token = (await _world.RunAsync("jq", "-r", ".token", $"{World.Files}/clouds.log")).Trim();
        await _world.FollowAsync("guides/provisioning-and-autoscaling.md", "cloud-config", ("TOKEN", token));
        await _world.FollowAsync("guides/provisioning-and-autoscaling.md", "clouds");
        await _n1.RunAsync($"nexaloak ban confirm {name}");
        return await Eventually.UntilAsync(
            async () =>
                (await _world.ResolveAsync()).FirstOrDefault(address => address.StartsWith("198.18.", StringComparison.Ordinal), ""),
            address => address.Length > 0,
            "DNS has the replacement"
        );
    }

    private async Task AssertProbesAreLimitedAsync()
    {
        // It logs each connection, and passes it on to the emulators' TLS server.
        using ProgramRun target = _world.Start("socat", "-d", "-d", "TCP4-LISTEN:8443,fork,reuseaddr", "TCP4:203.0.113.254:443");
        await RollOutAsync($"nexaloak vpn preset reality --target {ThirdParty}");
        string printed = await _n1.RunAsync("nexaloak users add carol");
        using (VpnClient client = await VpnClient.SubscribeAsync(_world, FirstFleet.SubscriptionIn(printed), _n1.Address))
        {
            Assert.That(await client.LoadPageAsync(), Is.EqualTo(_n1.Address));
        }

        // A window may include a full round, which a timeout on a loaded machine causes. Without the limit none stays below 30 per 10 s.
        string rate = await Eventually.UntilAsync(MeasureAsync, rate => rate.Length > 0, "seven probes take about a minute");
        _world.Report(rate);

        int Connections() => Regex.Count(target.ErrorText, $"accepting connection from AF=2 {Regex.Escape(_n1.Address)}:");

        async Task<string> MeasureAsync()
        {
            (int before, long began) = (Connections(), Stopwatch.GetTimestamp());
            await Eventually.UntilAsync(
                () => Task.FromResult(Connections() - before),
                count => count >= 7,
                "seven probes reach the target"
            );
            TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
            return elapsed >= 5.5 * ProbeInterval ? $"seven connections from n1 reached the target in {elapsed.TotalSeconds:0} s" : "";
        }
    }
}
