using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>What apps get, in each form: as it was when it was last looked at, and as the programs behind the apps read it.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ProfileTests
{
    private const string Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    private static readonly DirectSites Direct = new(["ir", "bank.example"], ["198.51.100.0/24", "2001:db8:1::/48"]);

    // What V2Ray 4 knows.
    private static readonly ClientServer[] Old =
    [
        Server("\U0001F1E9\U0001F1EA n1"),
        Server("""NL "2": {#x} 'y' \ud83c\udde9 <b> & Ж""") with { Network = "ws", Path = "/p?ed=1", RequestHost = "cdn.example.com" },
        Server("VMess") with { Protocol = "vmess" },
        Server("Trojan") with { Protocol = "trojan", Host = "2001:db8::1", Port = 8443, IsSingle = true, Fingerprint = "firefox" },
        Server("Plain") with { Security = "none", ServerName = "", Alpn = [] },
    ];

    private static readonly ClientServer[] All =
    [
        .. Old,
        Server("gRPC") with { Network = "grpc", ServiceName = "s", Alpn = ["h2"] },
        Server("REALITY") with { Security = "reality", Flow = "xtls-rprx-vision", PublicKey = "jNXHt1yRo0vDuchQlIP6Z0ZvjT3KtzVI-T4E7RoLJS0", ShortId = "ab12", Alpn = [] },
        Server("XHTTP") with { Security = "reality", Network = "xhttp", Path = "/x", PublicKey = "jNXHt1yRo0vDuchQlIP6Z0ZvjT3KtzVI-T4E7RoLJS0", ShortId = "ab12", Alpn = [], IsSingle = true },
    ];

    [Test]
    public void Links() => GoldenFile.Check("links.txt", string.Join('\n', All.Select(ClientLinks.Of)) + "\n");

    [Test]
    public void Sing_box()
    {
        JsonObject profile = SingBoxProfile.Of(All, Direct);
        GoldenFile.Check("sing-box.json", Write(profile));
        SingBoxReader.Check(profile);
    }

    [Test]
    public void Sing_box_1_14_also_gets_a_handshake_timeout_for_each_server_with_TLS()
    {
        JsonObject profile = SingBoxProfile.Of(All, Direct, version: new Version(1, 14));
        List<JsonObject> secured = [.. profile["outbounds"]!.AsArray().Select(outbound => outbound!["tls"]).OfType<JsonObject>()];

        Assert.That(secured.Select(tls => (string?)tls["handshake_timeout"]), Is.Not.Empty.And.All.EqualTo("5s"));
        secured.ForEach(tls => tls.Remove("handshake_timeout"));
        Assert.That(Write(profile), Is.EqualTo(Write(SingBoxProfile.Of(All, Direct))));
    }

    [Test]
    public void Sing_box_refuses_IPv6_addresses_at_once_unless_all_servers_reach_them([Values] bool hasIpv6)
    {
        ClientServer[] servers = [Old[0] with { ReachesIpv6 = true }, Old[2] with { ReachesIpv6 = hasIpv6 }];
        IEnumerable<string> actions = SingBoxProfile.Of(servers, Direct)["route"]!["rules"]!.AsArray().Select(rule => $"{rule!["action"]}");

        Assert.That(actions.TakeWhile(action => action != "sniff").Contains("reject"), Is.EqualTo(!hasIpv6));
    }

    [Test]
    public void Clash_Meta()
    {
        string profile = ClashProfile.Write(All, Direct);
        GoldenFile.Check("clash.yaml", profile);
        ClashReader.Check(profile);
    }

    [Test]
    public void Xray() => GoldenFile.Check("xray.json", Write(XrayProfile.Of(All, Direct)[0]!));

    [Test]
    public void Xray_with_reserves() => GoldenFile.Check("xray-reserves.json", Write(XrayProfile.Of(DefaultEntries.Of(1), Direct)[0]!));

    [Test]
    public void Clash_Meta_asks_the_providers_resolver_only_for_servers_and_direct_sites()
    {
        JsonNode dns = JsonNode.Parse(ClashProfile.Write(All, Direct))!["dns"]!;

        Assert.That((bool?)dns["enable"], Is.True);
        Assert.That(dns["nameserver"]!.AsArray().GetValues<string>(), Is.Not.Empty.And.All.Match("^https://[0-9.]+/.*#proxy$"));
        Assert.That(
            dns["nameserver-policy"]!.AsObject().Select(policy => policy.Key),
            Is.EquivalentTo(["+.localhost", "+.local", "+.lan", "+.home.arpa", "+.ir", "+.bank.example"]));
    }

    [Test]
    public async Task V2Ray_itself_accepts_the_configs_with_one_member()
    {
        V2Ray.Require();
        using var folder = new TempDirectory();
        foreach ((int number, JsonNode? configuration) in XrayProfile.Of(Old, Direct).Skip(1).Index())
        {
            string file = Path.Combine(folder.Path, $"{number}.json");
            await File.WriteAllTextAsync(file, configuration!.ToJsonString());
            ProgramResult result = await ProgramRun.RunCommandAsync([V2Ray.Program, "-test", "-config", file]);
            Assert.That(result.ExitCode, Is.Zero, $"{configuration["remarks"]}: {result.Text}");
        }
    }

    [Test]
    public void A_single_entry_that_says_why_nothing_works_can_be_read_too()
    {
        ClientServer[] one = [new ClientServer { Title = "This account has expired", Protocol = "vless", Host = "127.0.0.1", Port = 1, Id = Id }];

        SingBoxReader.Check(SingBoxProfile.Of(one, Direct));
        ClashReader.Check(ClashProfile.Write(one, Direct));
        Assert.That(XrayProfile.Of(one, Direct), Has.Count.EqualTo(1));
    }

    private static ClientServer Server(string title) => new()
    {
        Title = title, Location = title, Protocol = "vless",
        Host = "203.0.113.1", Port = 443, Id = Id, Security = "tls", ServerName = "vpn.example.com", Alpn = ["http/1.1"],
    };

    private static string Write(JsonNode profile) => profile.ToJsonString(Readable);
}
