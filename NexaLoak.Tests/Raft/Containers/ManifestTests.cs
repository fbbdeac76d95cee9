using System.Globalization;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;
using YamlDotNet.RepresentationModel;

namespace NexaLoak.Tests.Containers;

/// <summary>The parts of the manifest that <see cref="StatefulSetTests"/> emulates instead of reading.</summary>
internal sealed class ManifestTests
{
    private static YamlNode Labels => Manifest.StatefulSet.At("spec.template.metadata.labels");

    [Test]
    public void Each_pod_gets_valid_options_with_its_own_id_and_the_names_of_all_pods([Range(0, 2)] int ordinal)
    {
        Dictionary<string, string> environment = Manifest.Environment(ordinal);
        var settings = environment.ToDictionary(variable => variable.Key.Replace("__", ":"), string? (variable) => variable.Value);
        settings["Raft:HostName"] = Manifest.PodName(ordinal);
        RaftHostOptions options = RaftSettings.Bind(settings);

        Assert.That(options.NodeId, Is.EqualTo(ordinal + 1));
        Assert.That(options.WaitForAllFounders, Is.True);
        Assert.That(
            options.Peers,
            Is.EquivalentTo(
                Enumerable.Range(0, Manifest.Replicas).ToDictionary(i => $"{i + 1}", i => $"https://{Manifest.DnsName(i)}:{Port("raft")}")
            )
        );
        Assert.That(environment["Data"], Does.StartWith($"{Manifest.MountPath("data")}/"));
        Assert.That(Manifest.StatefulSet.Items("spec.volumeClaimTemplates").Single().Text("metadata.name"), Is.EqualTo("data"));
    }

    [Test]
    public void The_headless_service_publishes_pods_that_are_not_ready()
    {
        YamlNode service = Find("Service", Manifest.StatefulSet.Text("spec.serviceName"));
        Assert.That(service.Text("spec.clusterIP"), Is.EqualTo("None"));
        Assert.That(service.Text("spec.publishNotReadyAddresses"), Is.EqualTo("true"));
        Assert.That(service.At("spec.selector"), Is.EquivalentTo((YamlMappingNode)Labels));
    }

    [Test]
    public void The_disruption_budget_keeps_a_majority()
    {
        YamlNode budget = Find("PodDisruptionBudget", "kv");
        Assert.That(budget.At("spec.selector.matchLabels"), Is.EquivalentTo((YamlMappingNode)Labels));
        Assert.That(int.Parse(budget.Text("spec.maxUnavailable"), CultureInfo.InvariantCulture), Is.EqualTo((Manifest.Replicas - 1) / 2));
    }

    [TestCase("startupProbe", "/livez")]
    [TestCase("livenessProbe", "/livez")]
    [TestCase("readinessProbe", "/readyz")]
    public void A_probe_asks_the_port_of_the_api(string probe, string path)
    {
        Assert.That(Manifest.Container.Text($"{probe}.httpGet.path"), Is.EqualTo(path));
        Assert.That(Port(Manifest.Container.Text($"{probe}.httpGet.port")), Is.EqualTo(Manifest.Environment(0)["ASPNETCORE_HTTP_PORTS"]));
    }

    private static string Port(string name) => Manifest.Container.Named("ports", name).Text("containerPort");

    private static YamlNode Find(string kind, string name) =>
        Manifest.Documents.Single(document => document.Text("kind") == kind && document.Text("metadata.name") == name);
}
