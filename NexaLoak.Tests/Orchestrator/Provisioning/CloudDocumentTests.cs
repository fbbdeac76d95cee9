using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds.Exec;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>The document that says where servers are rented: what is right is taken, and for the rest the message names the place.</summary>
public sealed class CloudDocumentTests
{
    private const string Limits = """ "limits": { "servers": 5, "monthly": 20 } """;
    private const string Clouds = """ "clouds": [{ "name": "one", "scripted": "token" }] """;

    [Test]
    public void What_is_left_out_has_a_careful_value()
    {
        CloudPlan plan = Read($"{{ {Limits}, {Clouds} }}");

        Assert.That(plan.Limits, Is.EqualTo(new MachineLimits(5, 3, 10, 2_000)));
        Assert.That(plan.ReplaceAfter, Is.EqualTo(TimeSpan.FromMinutes(10)));
        Assert.That((plan.User, plan.SshPort, plan.Scale), Is.EqualTo(("root", 22, (ScaleRules?)null)));
        Assert.That(plan.SetUp.Single(), Does.StartWith("#!/bin/bash\n").And.Contain("NEXALOAK_PACKAGE"));
    }

    [TestCase("{ CLOUDS }", "$.limits")]
    [TestCase("{ \"limits\": { \"servers\": 5 }, CLOUDS }", "$.limits.monthly")]
    [TestCase("{ \"limits\": { \"servers\": -1, \"monthly\": 5 }, CLOUDS }", "$.limits.servers")]
    [TestCase("{ LIMITS, \"clouds\": [{ \"name\": \"One\", \"scripted\": \"t\" }] }", "'One' is not a valid, unique name")]
    [TestCase("{ LIMITS, \"clouds\": [{ \"name\": \"a\", \"scripted\": \"t\" }, { \"name\": \"a\", \"scripted\": \"t\" }] }", "$.clouds[1].name")]
    [TestCase("{ LIMITS, \"clouds\": [{ \"name\": \"one\" }] }", "Add one of scripted")]
    [TestCase("{ LIMITS, CLOUDS, \"setUp\": [\"gone.sh\"] }", "gone.sh is missing")]
    [TestCase("{ LIMITS, CLOUDS, \"scale\": { \"least\": 4, \"most\": 3 } }", "$.scale.most")]
    [TestCase("{ LIMITS, CLOUDS, \"replaceAfterMinute\": 3 }", "replaceAfterMinute")]
    [TestCase("{ LIMITS, ", "clouds")]
    [TestCase("{ \"limits\": { \"servers\": 5, \"monthly\": {} }, CLOUDS }", "1 to 20 currencies")]
    [TestCase("{ \"limits\": { \"servers\": 5, \"monthly\": { \"euro\": 5 } }, CLOUDS }", "'euro' is not a code")]
    [TestCase("{ \"limits\": { \"servers\": 5, \"monthly\": { \"EUR\": -5 } }, CLOUDS }", "$.limits.monthly.EUR")]
    public void What_is_wrong_is_named(string document, string expected) => Assert.That(
        () => Read(document.Replace("LIMITS", Limits, StringComparison.Ordinal).Replace("CLOUDS", Clouds, StringComparison.Ordinal)),
        Throws.TypeOf<OperatorException>().With.Message.Contains(expected).And.Message.Not.Contains("token"));

    [TestCase(""" "hetzner": "t", "size": "cx23" """, null)]
    [TestCase(""" "hetzner": "t", "size": ["cx23"] """, "A list in 'size'")]
    [TestCase(""" "exec": "a.sh", "monthly": 5, "currency": "EUR" """, "currency")]
    [TestCase(""" "exec": "a.sh", "monthly": 5, "addressMonthly": 1 """, "addressMonthly")]
    public void A_setting_that_earlier_versions_reject_is_found(string entry, string? expected)
    {
        using var http = new HttpClient();
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        string document = $$"""{ {{Limits}}, "clouds": [{ "name": "one", "regions": ["fsn1"], {{entry}} }] }""";
        var bundle = new DocumentBundle(document, new Dictionary<string, string> { ["a.sh"] = "true" });

        CloudPlan plan = new CloudDocument(self, [new HetznerReader(http), new ExecReader()]).Read(bundle.ToString());

        Assert.That(plan.NewSetting, Is.EqualTo(expected));
    }

    private static CloudPlan Read(string document)
    {
        using var folder = new TempDirectory();
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", folder.Path, "", new Dictionary<NodeId, string>());
        return new CloudDocument(self, [new ScriptedCloud(new ManualTimeProvider())]).Read(new DocumentBundle(document, new Dictionary<string, string>()).ToString());
    }
}
