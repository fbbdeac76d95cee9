using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>Where real clients send traffic by our profiles. Each exit leads to a website that answers with the exit's name.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class ProfileRoutingTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    [TestCase("v2ray")]
    [TestCase("xray")]
    [TestCase("sing-box")]
    [TestCase("mihomo")]
    public async Task Private_networks_and_the_operators_list_go_direct(string client)
    {
        Core core = Core.Require(client);
        using var folder = new TempDirectory();
        using LoopbackServer behindVpn = Website.Start(Alone.FreePort(), "vpn");
        using LoopbackServer direct = Website.Start(Alone.FreePort(), "direct");
        ClientServer server = Server("n1");
        using ProgramRun engine = Serve(server, behindVpn, folder);
        int socks = Alone.FreePort();
        JsonObject profile = Profile(core, [server], new DirectSites(["ir", "bank.test"], ["203.0.113.0/24"]), socks);

        ReplaceDirect(core, profile, direct.Port);
        using ProgramRun app = core.Start(profile, folder.Path);

        foreach (string host in (string[])["site.test", "notbank.test", "198.51.100.1"])
        {
            Assert.That(await GetAsync(socks, host), Is.EqualTo("vpn"), host);
        }

        foreach (
            string host in (string[])
                ["shop.ir", "bank.test", "www.bank.test", "203.0.113.7", "listed.example", "192.168.1.1", "printer.local"]
        )
        {
            Assert.That(await GetAsync(socks, host), Is.EqualTo("direct"), host);
        }
    }

    [TestCase("xray", "KILL")]
    [TestCase("xray", "STOP")]
    [TestCase("sing-box", "KILL")]
    [TestCase("sing-box", "STOP")]
    [TestCase("mihomo", "KILL")]
    [TestCase("mihomo", "STOP")]
    [Long]
    public async Task A_profile_leaves_a_server_that_has_failed(string client, string signal)
    {
        Core core = Core.Require(client);
        using var folder = new TempDirectory();
        using LoopbackServer firstSite = Website.Start(Alone.FreePort(), "n1");
        using LoopbackServer secondSite = Website.Start(Alone.FreePort(), "n2");
        ClientServer[] servers = [Server("n1"), Server("n2")];
        using ProgramRun first = Serve(servers[0], firstSite, folder);
        using ProgramRun second = Serve(servers[1], secondSite, folder);
        await Eventually.Holds(
            () => first.Output.Concat(second.Output).Count(line => line.EndsWith(" started", StringComparison.Ordinal)) == 2,
            "both servers run"
        );
        int socks = Alone.FreePort();
        using ProgramRun app = core.Start(Profile(core, servers, DirectSites.None, socks), folder.Path);
        await GetAsync(socks, "site.test");
        string used = await GetAsync(socks, "site.test");

        await ProgramRun.SignalAsync((used == "n1" ? first : second).Pid, signal);
        long failed = Stopwatch.GetTimestamp();

        Assert.That(await GetAsync(socks, "site.test"), Is.EqualTo(used == "n1" ? "n2" : "n1"));
        await TestContext.Out.WriteLineAsync($"{client} after {signal}: {Stopwatch.GetElapsedTime(failed).TotalSeconds:0.0} s");
    }

    [TestCase("xray")]
    [TestCase("sing-box")]
    [TestCase("mihomo")]
    [Long]
    public async Task A_reserve_is_used_only_after_the_ordinary_server_has_failed(string client)
    {
        Core core = Core.Require(client);
        using var folder = new TempDirectory();
        using LoopbackServer ordinarySite = Website.Start(Alone.FreePort(), "ordinary");
        using LoopbackServer reserveSite = Website.Start(Alone.FreePort(), "reserve");
        (ClientServer ordinary, ClientServer reserve) = (Server("ordinary"), Server("reserve") with { IsReserve = true });
        using ProgramRun first = Serve(ordinary, ordinarySite, folder);
        using ProgramRun second = Serve(reserve, reserveSite, folder);
        await Eventually.Holds(
            () => first.Output.Concat(second.Output).Count(line => line.EndsWith(" started", StringComparison.Ordinal)) == 2,
            "both servers run"
        );

        // The ordinary server is the slower one, and the first reserve is blocked.
        (int ordinaryConnections, int reserveConnections) = (0, 0);
        using var slow = new LoopbackServer(Alone.FreePort(), async (stream, stop) =>
        {
            Interlocked.Increment(ref ordinaryConnections);
            await Task.Delay(TimeSpan.FromMilliseconds(200), stop);
            await LoopbackServer.ForwardAsync(stream, ordinary.Port, stop);
        });
        using var quick = new LoopbackServer(Alone.FreePort(), (stream, stop) =>
        {
            Interlocked.Increment(ref reserveConnections);
            return LoopbackServer.ForwardAsync(stream, reserve.Port, stop);
        });
        ClientServer[] servers =
        [
            Server("blocked") with
            {
                IsReserve = true,
            },
            reserve with
            {
                Port = quick.Port,
            },
            ordinary with
            {
                Port = slow.Port,
            },
        ];
        int socks = Alone.FreePort();
        using ProgramRun app = core.Start(Profile(core, servers, DirectSites.None, socks), folder.Path);

        // Until its first probe of the ordinary server has ended, sing-box takes any member that has answered.
        Assert.That(await GetAsync(socks, "site.test"), core.IsSingBox ? Is.AnyOf("ordinary", "reserve") : Is.EqualTo("ordinary"));
        if (client == "xray")
        {
            int rounds = Volatile.Read(ref ordinaryConnections) + 6;
            await Eventually.Holds(() => Volatile.Read(ref ordinaryConnections) >= rounds, "the app probes again");
            Assert.That(Volatile.Read(ref reserveConnections), Is.LessThanOrEqualTo(1), "Xray probes a reserve only at its start");
        }
        else
        {
            // They probe only while they are in use.
            await Eventually.HoldsAsync(
                async () => await GetAsync(socks, "site.test") == "ordinary" && Volatile.Read(ref reserveConnections) >= 2,
                "the app probes again"
            );
        }

        Assert.That(await GetAsync(socks, "site.test"), Is.EqualTo("ordinary"));

        await ProgramRun.SignalAsync(first.Pid, "KILL");

        Assert.That(await GetAsync(socks, "site.test"), Is.EqualTo("reserve"));
    }

    // A mock proxy takes the place of the direct outbound, so that no request leaves loopback.
    private static void ReplaceDirect(Core core, JsonObject profile, int port)
    {
        if (core.IsClash)
        {
            profile["rules"] = JsonNode.Parse(profile["rules"]!.ToJsonString().Replace(",DIRECT", ",mock", StringComparison.Ordinal));
            profile["proxies"]!
                .AsArray()
                .Add(JsonNode.Parse($$"""{ "name": "mock", "type": "http", "server": "127.0.0.1", "port": {{port}} }"""));
            return;
        }

        JsonArray outbounds = profile["outbounds"]!.AsArray();
        Assert.That((string?)outbounds[^1]!["tag"], Is.EqualTo("direct"));
        outbounds[^1] = JsonNode.Parse(
            core.IsSingBox
                ? $$"""{ "tag": "direct", "type": "http", "server": "127.0.0.1", "server_port": {{port}} }"""
                : $$"""
                { "tag": "direct", "protocol": "http", "settings": { "servers": [{ "address": "127.0.0.1", "port": {{port}} }] } }
                """
        );
    }

    private static ClientServer Server(string title) =>
        new()
        {
            Title = title,
            Protocol = "vless",
            Host = "127.0.0.1",
            Port = Alone.FreePort(),
            Id = V2Ray.User,
        };

    private static ProgramRun Serve(ClientServer server, LoopbackServer website, TempDirectory folder)
    {
        JsonObject config = V2Ray.Document();
        (config["inbounds"]![0]!["listen"], config["inbounds"]![0]!["port"]) = (server.Host, server.Port);
        config["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = $"127.0.0.1:{website.Port}" };
        return Core.Require("v2ray").Start(config, folder.Path);
    }

    // Only the intervals and the number of probed members differ in the default mode, in which these tests would take minutes.
    private static JsonObject Profile(Core core, ClientServer[] servers, DirectSites direct, int socks) =>
        core.Confine(
            core.IsSingBox ? SingBoxProfile.Of(servers, direct, mode: FailoverMode.Fast)
                : core.IsClash ? JsonNode.Parse(ClashProfile.Write(servers, direct, FailoverMode.Fast))!
                : XrayProfile.Of(servers, direct, FailoverMode.Fast)[0]!,
            [core.Socks("in", socks)]
        );

    private static async Task<string> GetAsync(int socks, string host)
    {
        string? body = null;
        await Eventually.HoldsAsync(async () => (body = await Website.GetAsync(socks, Timeout, host)) is not null, $"{host} answers");
        return body!;
    }
}
