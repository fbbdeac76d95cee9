using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What users of the VPN service reach through a real V2Ray, and what they don't.</summary>
[Slow]
public sealed class ReachTests
{
    private const string Document = """
        {
          # A decoy site for those who are no users.
          "dns": { "servers": ["127.0.0.1"] },
          "inbounds": [
            { "port": 443, "protocol": "vless",
              "settings": { "clients": [{ "id": "a3482e88-686a-4a58-8126-99c9df64b7bf" }], "decryption": "none", "fallbacks": [{ "dest": 80 }] } },
            { "tag": "forward", "port": 8080, "protocol": "dokodemo-door", "settings": { "address": "127.0.0.1", "port": 80, "network": "tcp" } }
          ],
          "outbounds": [
            { "tag": "direct", "protocol": "freedom" },
            { "tag": "own", "protocol": "freedom", "settings": { "redirect": "127.0.0.1:80" } },
          ],
          "routing": { "rules": [{ "type": "field", "domain": ["full:own.example"], "outboundTag": "own" }] }
        }
        """;

    // Every address of the server, IPv4 in the clothes of IPv6, and names that lead there.
    private static readonly string[] Inside =
    [
        "127.0.0.1", "127.9.9.9", "0.0.0.0", ServerRoom.Server, "::1", "::", "::ffff:127.0.0.1", $"::ffff:{ServerRoom.Server}", "inside.example", "localhost",
    ];

    // Some resolvers take these for addresses.
    private static readonly string[] Disguised = ["127.1", "0x7f000001", "2130706433", "localhost.", "nowhere.example"];

    [TestCase("AsIs")]
    [TestCase("IPIfNonMatch")]
    [TestCase("IPOnDemand")]
    public async Task Users_reach_the_internet_and_not_the_server(string domainStrategy)
    {
        await using ServerRoom room = await ServerRoom.OpenAsync();
        await room.ServeAsync(Merged(domainStrategy));

        Assert.That(await room.AskAsync(ServerRoom.Outside), Is.EqualTo("outside"));
        Assert.That(await room.AskAsync("outside.example"), Is.EqualTo("outside"));
        foreach (string target in Inside.Concat(Disguised))
        {
            Assert.That(await room.AskAsync(target), Is.Empty, target);
        }

        // V2Ray keeps each answer for a second, and the next one is another.
        var turning = new HashSet<string>();
        await Eventually.HoldsAsync(async () => turning.Add(await room.AskAsync("turning.example")) && turning.Count == 2, "the name has led to both addresses");
        Assert.That(turning, Is.EquivalentTo(["outside", ""]));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Users_get_to_the_engines_own_API_only_without_what_is_added(bool isMerged)
    {
        const ushort Api = 10_085;
        await using ServerRoom room = await ServerRoom.OpenAsync();
        JsonObject root = JsonNode.Parse(isMerged ? Merged() : Plain())!.AsObject();
        root["api"] = new JsonObject { ["tag"] = "api", ["services"] = new JsonArray("HandlerService") };
        root["inbounds"]!.AsArray().Add((JsonNode)new JsonObject
        {
            ["tag"] = "api", ["listen"] = "127.0.0.1", ["port"] = Api, ["protocol"] = "dokodemo-door", ["settings"] = new JsonObject { ["address"] = "127.0.0.1" },
        });
        root["routing"]!["rules"]!.AsArray().Insert(0, new JsonObject { ["type"] = "field", ["inboundTag"] = "api", ["outboundTag"] = "api" });
        await room.ServeAsync(root.ToJsonString());

        foreach (string target in (string[])["127.0.0.1", "localhost", "inside.example"])
        {
            Assert.That((await room.AskAsync(target, Api)).Length > 0, Is.EqualTo(!isMerged), target);
        }
    }

    [TestCase(ServerRoom.WebPort, "outside")]
    [TestCase(ServerRoom.WebPort + 1, "")]
    public async Task Another_server_of_the_fleet_answers_only_on_the_port_of_the_site(int sitePort, string answer)
    {
        await using ServerRoom room = await ServerRoom.OpenAsync();
        JsonObject root = OperatorDocument.Parse(Document, "document").ToJson();
        var port = new WebPort(sitePort, IsTls: true, IsPublic: true, HasSubscriptions: true);
        var route = new SiteRoute([port], ["vpn.example.com"], ServerRoom.Server, MayConnect: _ => true);
        ConfigurationMerger.Merge(root, InsideAddresses.With([IPAddress.Parse(ServerRoom.Outside)]), new SecondPassGuard("reach"), route);
        await room.ServeAsync(root.ToJsonString());

        Assert.That(await room.AskAsync(ServerRoom.Outside), Is.EqualTo(answer));
        Assert.That(await room.AskAsync("outside.example"), Is.EqualTo(answer));
        Assert.That(await room.AskAsync("127.0.0.1"), Is.Empty);
        Assert.That(await room.AskAsync("inside.example"), Is.Empty);
    }

    [Test]
    public async Task Datagrams_reach_the_internet_and_not_the_server()
    {
        await using ServerRoom room = await ServerRoom.OpenAsync();
        await room.ServeAsync(Merged());

        await room.SendAsync();

        Assert.That(room.DatagramsInside, Is.Zero);
    }

    [Test]
    public async Task What_the_operator_leads_inside_gets_there()
    {
        await using ServerRoom room = await ServerRoom.OpenAsync();
        await room.ServeAsync(Merged());

        Assert.That(await room.VisitAsync(ServerRoom.VpnPort), Does.StartWith("inside"), "the decoy site");
        Assert.That(await room.VisitAsync(ServerRoom.ForwardedPort), Does.StartWith("inside"), "a port that is passed on");
        Assert.That(await room.AskAsync("own.example"), Is.EqualTo("inside"), "a name with a rule of its own");
    }

    [Test]
    public async Task Without_what_is_added_they_reach_it()
    {
        await using ServerRoom room = await ServerRoom.OpenAsync();
        await room.ServeAsync(Plain());

        foreach (string target in Inside)
        {
            Assert.That(await room.AskAsync(target), Is.EqualTo("inside"), target);
        }

        await room.SendAsync();
        await Eventually.Holds(() => room.DatagramsInside > 0, "a datagram has reached the server");
    }

    private static string Plain()
    {
        JsonObject document = OperatorDocument.Parse(Document, "document").ToJson();
        document["outbounds"]![0]!["settings"] = new JsonObject { ["domainStrategy"] = "UseIPv4" };
        return document.ToJsonString();
    }

    private static string Merged(string domainStrategy = "AsIs")
    {
        JsonObject root = OperatorDocument.Parse(Document, "document").ToJson();
        root["routing"]!["domainStrategy"] = domainStrategy;
        ConfigurationMerger.Merge(root, InsideAddresses.With([IPAddress.Parse(ServerRoom.Server)]), new SecondPassGuard("reach"));
        return root.ToJsonString();
    }
}
