using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Providers.Chats.Discord;
using NexaLoak.Orchestrator.Providers.Chats.Telegram;
using NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NexaLoak.Orchestrator.Providers.Clouds.Vultr;
using NexaLoak.Orchestrator.Providers.Reach.CheckHost;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Orchestrator.Providers.Reach.Url;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Released;

/// <summary>Every config key of a0c6518 is still accepted. The readers refuse keys that they do not know.</summary>
public sealed class ReleasedConfigurationTests
{
    private const string Version = "a0c6518";

    [Test]
    public void A_node_config_is_read()
    {
        using var fleet = new ReleasedFleet(Version);
        File.WriteAllText(fleet.ConfigurationOf("n1"), Stored("nexaloak"));
        File.WriteAllText(fleet.PathOf("n1/networks.tsv"), "");
        NodeConfiguration node = NodeConfigurationReader.Read(fleet.ConfigurationOf("n1"));
        Assert.That((node.IsApiOpen, node.Vpn.Unit, node.Raft.ElectionTicks), Is.EqualTo((false, "xray.service", 20)));
    }

    [Test]
    public void A_cloud_config_is_read()
    {
        using var http = new HttpClient();
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        var reader = new CloudDocument(
            self, [new HetznerReader(http), new DigitalOceanReader(http), new VultrReader(http), new ExecReader()]);
        var bundle = new DocumentBundle(Stored("clouds"), new Dictionary<string, string> { ["mine.sh"] = "true" });
        CloudPlan plan = reader.Read(bundle.ToString());
        Assert.That(plan.Clouds.Select(one => one.Name), Is.EqualTo(["hetzner", "digitalocean", "vultr", "mine"]));
    }

    [Test]
    public void An_observer_config_is_read()
    {
        using var http = new HttpClient();
        var reader = new ObservationDocument(
            [new UrlSourceReader(http), new GlobalpingReader(http, TimeProvider.System), new CheckHostReader(http, TimeProvider.System)]);
        Assert.That(reader.Read(Stored("observers")).Sources.Select(one => one.Name), Is.EqualTo(["tehran", "volunteers", "check-host"]));
    }

    [Test]
    public void An_alert_config_is_read()
    {
        using var http = new HttpClient();
        var reader = new AlertDocument([new TelegramReader(http, TimeProvider.System), new DiscordReader(http, TimeProvider.System)]);
        Assert.That(reader.Read(Stored("alerts")).Chats.Select(one => one.Kind), Is.EqualTo(["telegram", "discord"]));
    }

    private static string Stored(string name) => File.ReadAllText(ReleasedVersions.PathOf(Version, $"configuration/{name}.json"));
}
