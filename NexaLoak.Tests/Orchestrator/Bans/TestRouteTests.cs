using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

[Parallelizable(ParallelScope.All)]
internal sealed class TestRouteTests
{
    private const string Foreign = """
        "port": 443, "protocol": "vless", "streamSettings":
          { "security": "reality", "realitySettings": { "target": "www.example.net:443", "serverNames": ["www.example.net"] } }
        """;

    private const string TlsElsewhere = """{ "port": 2053, "protocol": "trojan", "streamSettings": { "security": "tls" } }""";

    [TestCase(
        """{ "port": 443, "protocol": "vless", "streamSettings": { "security": "tls" } }""",
        "443/page",
        "443/page",
        "www.example.com"
    )]
    [TestCase("""{ "port": 443, "protocol": "vless" }""", "443/", "443/page", "www.example.com")]
    [TestCase($$"""{ "port": 443, "protocol": "shadowsocks" }, {{TlsElsewhere}}""", "443/", "2053/page", "www.example.com")]
    [TestCase($$"""{ {{Foreign}} }, {{TlsElsewhere}}""", "443/", "2053/page", "www.example.com")]
    [TestCase($$"""{ {{Foreign}}, "nexaloak": { "site": true } }""", "443/page", "443/page", "www.example.net")]
    public void Observers_load_the_page_only_where_it_is(string inbounds, string globalping, string probe, string otherName)
    {
        var fleet = new BannedFleet(1);
        fleet.State.Send(new Command { OpenPage = new OpenPage { Path = "page" } });
        fleet.State.Send(
            new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = $$"""{ "inbounds": [{{inbounds}}] }""" } }
        );

        Assert.That(Describe(Observer.Globalping), Is.EqualTo((globalping, otherName)));
        Assert.That(Describe(Observer.Probe), Is.EqualTo((probe, otherName)));

        (string, string) Describe(string kind)
        {
            var route = TestRoute.For(kind, fleet.Fleet, new ServedPort(fleet.State, new VpnSettings(443)), "vpn.example.com");
            ReachTarget target = route.To(fleet.Fleet, fleet.Fleet.Nodes["n1"] with { ServicePort = 443 });
            return ($"{target.Port}/{target.Page}", route.OtherName);
        }
    }
}
