using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Vpn.Paths;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

internal sealed class SecondaryAddressTests
{
    private const string Spare = "203.0.113.9";

    [Test]
    public void Only_Hysteria2_is_bound_and_only_that_is_undone_when_the_address_is_lost()
    {
        JsonObject root = JsonNode.Parse(PathFleet.Preset)!.AsObject();
        root["inbounds"]![0]!["listen"] = Spare;
        string before = TextOf(root);

        SecondaryAddress.Bind(root, Spare);

        IEnumerable<JsonNode?> bound = root["inbounds"]!.AsArray().Where(inbound => $"{inbound!["listen"]}" == Spare);
        Assert.That(bound.Select(inbound => $"{inbound!["tag"]}"), Is.EqualTo(["vision", "hysteria2"]));
        Assert.That(SecondaryAddress.IsLost(TextOf(root), ServerWith(Spare).Machine()), Is.False);
        Assert.That(SecondaryAddress.IsLost(TextOf(root), ServerWith("203.0.113.1").Machine()), Is.True);
        Assert.That(SecondaryAddress.Unbind(TextOf(root)), Is.EqualTo(before));
    }

    private static string TextOf(JsonObject root) => UserLists.Write(root, FleetUsers.None.Served(0));

    private static VpnSite ServerWith(string address) =>
        new("n1", IPAddress.Parse(Spare), "/etc", "/data", []) { Machine = () => [IPAddress.Parse(address)] };
}
