using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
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

        // A mock proxy takes the place of the direct outbound, so that no request leaves loopback.
        JsonArray outbounds = profile["outbounds"]!.AsArray();
        Assert.That((string?)outbounds[^1]!["tag"], Is.EqualTo("direct"));
        outbounds[^1] = JsonNode.Parse(
            core.IsSingBox
                ? $$"""{ "tag": "direct", "type": "http", "server": "127.0.0.1", "server_port": {{direct.Port}} }"""
                : $$"""
                { "tag": "direct", "protocol": "http", "settings": { "servers": [{ "address": "127.0.0.1", "port": {{direct.Port}} }] } }
                """
        );
        using ProgramRun app = core.Start(profile, folder.Path);

        foreach (string host in (string[])["site.test", "notbank.test", "198.51.100.1"])
        {
            Assert.That(await GetAsync(socks, host), Is.EqualTo("vpn"), host);
        }

        foreach (string host in (string[])["shop.ir", "bank.test", "www.bank.test", "203.0.113.7", "192.168.1.1", "printer.local"])
        {
            Assert.That(await GetAsync(socks, host), Is.EqualTo("direct"), host);
        }
    }

    [TestCase("xray", "KILL")]
    [TestCase("xray", "STOP")]
    [TestCase("sing-box", "KILL")]
    [TestCase("sing-box", "STOP")]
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

    private static JsonObject Profile(Core core, ClientServer[] servers, DirectSites direct, int socks) =>
        core.Confine(core.IsSingBox ? SingBoxProfile.Of(servers, direct) : XrayProfile.Of(servers, direct)[0]!, [core.Socks("in", socks)]);

    private static async Task<string> GetAsync(int socks, string host)
    {
        string? body = null;
        await Eventually.HoldsAsync(async () => (body = await Website.GetAsync(socks, Timeout, host)) is not null, $"{host} answers");
        return body!;
    }
}
