using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What the node adds to any config of Xray, so that apps have short queues and hold few connections.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EngineTuningTests
{
    private const string Probes = "nexaloak-probes";

    private const string Config = """
        { "inbounds": [
            { "tag": "front", "port": 443, "protocol": "vless", "streamSettings": { "network": "raw" },
              "settings": { "clients": [{ "id": "${user}" }], "decryption": "none", "fallbacks": [{ "dest": "@inner" }] } },
            { "tag": "inner", "listen": "@inner", "protocol": "vless", "streamSettings": { "network": "xhttp" },
              "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" } },
            { "tag": "plain", "port": 8443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" } }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom", "sendThrough": "192.0.2.7" }] }
        """;

    [Test]
    public void Only_the_listener_in_front_of_XHTTP_gets_a_short_queue()
    {
        JsonObject root = JsonNode.Parse(Config)!.AsObject();

        SendQueue.Limit(root);

        Assert.That(
            root.Items("inbounds").Where(inbound => inbound!["streamSettings"]?["sockopt"] is not null).Select(one => $"{one!["tag"]}"),
            Is.EqualTo(["front"])
        );
    }

    [Test]
    public void Probes_leave_like_other_traffic_and_are_closed_soon()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);

        JsonObject root = UserLists.Read(Merge(voter, fleet));

        JsonNode probes = root.Items("outbounds").Single(outbound => $"{outbound!["tag"]}" == Probes)!;
        Assert.That($"{probes["sendThrough"]}", Is.EqualTo("192.0.2.7"));
        Assert.That($"{probes["settings"]!["finalRules"]}", Does.Contain("block").And.Contain("10.0.0.0/8"));
        Assert.That((int?)root["policy"]!["levels"]![$"{probes["settings"]!["userLevel"]}"]!["connIdle"], Is.InRange(1, 10));
    }

    [Test]
    public void An_upgrade_does_not_restart_an_engine_that_lacks_them()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string current = Merge(voter, fleet);
        JsonObject released = WithoutProbeRoute(UserLists.Read(current));
        released["inbounds"]![0]!["streamSettings"]!.AsObject().Remove("sockopt");
        string running = UserLists.Write(released, []);

        voter.Adopted.OnAdopted(running);

        Assert.That(
            UserLists.Without(Merge(voter, fleet)),
            Is.EqualTo(UserLists.Without(running)).And.Not.EqualTo(UserLists.Without(current))
        );
    }

    /// <summary>Removes from an engine's config what releases without a route for probes lacked.</summary>
    internal static JsonObject WithoutProbeRoute(JsonObject root)
    {
        root.Items("outbounds").RemoveAll(outbound => $"{outbound!["settings"]?["userLevel"]}" == "204");
        root.Part("routing").Items("rules").RemoveAll(rule => $"{rule!["domain"]}".Contains("gstatic", StringComparison.Ordinal));
        root.Part("routing").Items("rules").RemoveAll(rule => $"{rule!["outboundTag"]}" == Probes);
        root.Part("routing").Remove("balancers");
        root.Items("inbounds").RemoveAll(inbound => $"{inbound!["tag"]}" == ProbeRoute.RelayTag);
        root["api"]?["services"]!.AsArray().RemoveAll(service => $"{service}" == EngineApi.RoutingService);
        JsonObject policy = root.Part("policy");
        policy.Part("levels").Remove("204");
        root.Remove("policy");
        if (root.ContainsKey("stats"))
        {
            root.Insert(root.IndexOf("stats") + 1, "policy", policy);
        }

        return root;
    }

    private static string Merge(FuzzVoter voter, FuzzFleet fleet) =>
        voter.Configurator.Merge(
            OperatorDocument.Parse(Config, "test"),
            voter.Configurator.Inside(fleet.Fleet),
            fleet.Fleet,
            EngineKind.Xray
        );
}
