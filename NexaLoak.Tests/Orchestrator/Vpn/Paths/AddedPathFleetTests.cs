using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>Follows the guide for blocks with real Xray.</summary>
[Platform("Linux")]
[Nightly]
[RealFleet]
internal sealed class AddedPathFleetTests
{
    private const string Allowed = "allowed.test";

    [Test]
    public async Task A_user_gets_online_behind_an_allowlist_of_one_address_and_one_SNI()
    {
        Prerequisites.Program("/usr/sbin/haproxy");
        await using XrayFleet fleet = await XrayFleet.StartAsync();
        await fleet.ConfigureAsync("reality");
        await fleet.Servers.AddAsync(2);
        await fleet.RunAsync("servers entry enable n2");
        string[] before = await fleet.LinksAsync();

        // Until a server runs the first config, changes have no rollout to wait for.
        await Eventually.ReadsAsync(
            () => fleet.RunAsync("vpn paths"),
            text => text.Contains("works on n1", StringComparison.Ordinal),
            "n1 runs the first config"
        );
        await fleet.RunAsync("vpn paths add --sni former.test");
        await fleet.RunAsync("vpn paths add --fingerprint safari");
        await fleet.RunAsync("vpn paths add --fragment 100-200,10-20");
        await fleet.RunAsync($"vpn paths add --sni {Allowed}");
        await fleet.RunAsync("vpn rollout --wait");

        string[] links = await fleet.LinksAsync();
        Assert.That(links, Is.SupersetOf(before));
        await fleet.BrowseAsync(fleet.Import(before[0]));
        await Eventually.ReadsAsync(
            () => fleet.SubscribeAsync("xray"),
            text => text.Contains("via", StringComparison.Ordinal),
            "n2 is listed"
        );
        await Eventually.ReadsAsync(
            () => fleet.RunAsync("vpn paths"),
            text => text.Split('\n')[4].EndsWith("reserve; works on n1", StringComparison.Ordinal),
            "the new path is checked"
        );
        var entry = new IPEndPoint(fleet.Servers.AddressOf(2), fleet.Servers.VpnPort);
        using var filter = new LoopbackServer(Alone.FreePort(), (client, stop) => FilterAsync(client, entry, stop));
        string link = links.Last(one => one.Contains(Allowed, StringComparison.Ordinal));
        string profile = await fleet.BrowseAsync(Censor(fleet.Import(link)), $"{fleet.User.Url}/xray");
        await fleet.BrowseAsync(Censor(JsonNode.Parse(profile)![0]!));

        // The entry server's address leads through the filter, and all others to a closed port.
        JsonNode Censor(JsonNode config)
        {
            IEnumerable<JsonNode?> places = config["outbounds"]!.AsArray().Select(one => one!["settings"]?["vnext"]?[0] ?? one["settings"]);
            foreach (JsonNode place in places.OfType<JsonNode>().Where(one => one["address"] is not null))
            {
                place["port"] = $"{place["address"]}:{place["port"]}" == entry.ToString() ? filter.Port : Alone.FreePort();
                place["address"] = "127.0.0.1";
            }

            return config;
        }
    }

    [Test]
    public async Task Reserves_work_beside_another_config()
    {
        await using XrayFleet fleet = await XrayFleet.StartAsync();
        await fleet.ConfigureAsync("tls");
        string[] before = await fleet.LinksAsync();

        await fleet.RunAsync($"vpn paths add-reserves --port {Alone.FreePort()}");
        await fleet.RunAsync("vpn rollout --wait");

        string[] links = await fleet.LinksAsync();
        Assert.That(links, Is.SupersetOf(before).And.Length.EqualTo(4));
        await Task.WhenAll(links.Select(link => fleet.BrowseAsync(fleet.Import(link))));
    }

    private static async Task FilterAsync(Stream client, IPEndPoint entry, CancellationToken stop)
    {
        byte[] hello = new byte[ClientHello.MaxBytes];
        int length = 0;
        while (ClientHello.ServerName(hello.AsSpan(0, length)) is null)
        {
            length += await client.ReadAtLeastAsync(hello.AsMemory(length), 1, cancellationToken: stop);
        }

        if (ClientHello.ServerName(hello.AsSpan(0, length)) == Allowed)
        {
            using var server = new TcpClient();
            await server.ConnectAsync(entry, stop);
            await server.GetStream().WriteAsync(hello.AsMemory(0, length), stop);
            await await Task.WhenAny(client.CopyToAsync(server.GetStream(), stop), server.GetStream().CopyToAsync(client, stop));
        }
    }
}
