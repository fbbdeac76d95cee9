using System.Collections.Immutable;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Certificates;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>What the status says about each kind of certificate that a fleet serves.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ServedCertificateTests
{
    public const string Address = "203.0.113.1";
    public const string Source = "n1:/root/cert/ip/fullchain.pem";

    private const string Fleets = """{ "certificateFile": "${tls}", "keyFile": "${tls}" }""";
    private const int Quarter = 90 * 24;

    /// <summary>A config as a takeover writes it, with the same certificates for links and for subscription URLs.</summary>
    public static string ConfigWith(params string[] items) =>
        $$"""
            { # The operator's note, in any script: заметка.
              "inbounds": [
                { "tag": "vision", "port": "${port}", "protocol": "vless",
                  "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
                  "streamSettings": { "security": "tls", "tlsSettings": { "certificates": [{{string.Join(", ", items)}}] } } },
                { "tag": "panel-subscriptions", "port": 2096, "protocol": "vless", // another note
                  "settings": { "clients": [], "decryption": "none", "fallbacks": [{ "dest": "${site}" }] },
                  "streamSettings": { "security": "tls", "tlsSettings": { "certificates": [{{string.Join(", ", items)}}] } } }
              ],
              "outbounds": [{ "protocol": "freedom" }]
            }
            """;

    public static string ItemOf(IssuedByCa certificate, string source = "") =>
        CertificateItems.Write([], CertificateChain.Parse(certificate.Chain)!.Pem, certificate.Key, source).ToJsonString();

    [TestCase("", 160, 150, VerdictLevel.NeedsYou)]
    [TestCase("", Quarter, 15 * 24, null)]
    [TestCase("", Quarter, 13 * 24, VerdictLevel.NeedsYou)]
    [TestCase(Source, 160, 40, null)]
    [TestCase(Source, 160, 16, VerdictLevel.Handled)]
    [TestCase(Source, 160, 13, VerdictLevel.NeedsYou)]
    [TestCase(Source, 160, -1, VerdictLevel.NeedsYou)]
    [TestCase(Source, Quarter, 8 * 24, null)]
    [TestCase(Source, Quarter, 6 * 24, VerdictLevel.NeedsYou)]
    public void A_copy_is_reported_in_time_but_not_before_its_renewal_is_due(string source, int hours, int left, VerdictLevel? level)
    {
        (_, NodeView view) = Look(ConfigWith(ItemOf(IssuedByCa.Create(Address, left, hours), source), Fleets));
        Assert.That(CertificateFindings.Of(view).SingleOrDefault()?.Level, Is.EqualTo(level));
    }

    [Test]
    public void The_alert_names_what_depends_on_it_and_the_remedy()
    {
        (FleetData fleet, NodeView view) = Look(ConfigWith(ItemOf(IssuedByCa.Create(Address, 24)), Fleets));

        Assert.That(
            Alarms.Of(fleet, view).Select(alarm => alarm.Text),
            Has.One.StartWith($"The certificate for {Address} expires")
                .And.One.Contains("the subscription URLs on port 2096, the links of vision")
                .And.One.Contains("'nexaloak dns certificate follow'")
        );
    }

    [TestCase("vpn.example.com", 0)]
    [TestCase("vpn.example.com old.example.org", 1)]
    public void A_copy_is_not_reported_once_the_fleets_own_has_all_its_names(string names, int count)
    {
        (_, NodeView view) = Look(ConfigWith(Fleets, ItemOf(IssuedByCa.Create(names, -1))));
        Assert.That(CertificateFindings.Of(view).Count(), Is.EqualTo(count));
    }

    [TestCase(30, 0)]
    [TestCase(1, 1)]
    [TestCase(-1, 0)]
    public void A_self_signed_one_is_reported_until_it_expires(int lastDay, int count)
    {
        string[] parts = SelfSigned.Pem("pinned", firstDay: -100, lastDay: lastDay).Split("\n\n");
        (_, NodeView view) = Look(ConfigWith(ItemOf(new(parts[0], parts[1]))));
        Assert.That(CertificateFindings.Of(view).Count(), Is.EqualTo(count));
    }

    [TestCase("""{ "certificateFile": "${folder}/own.pem", "keyFile": "${folder}/own.key" }""")]
    [TestCase("""{ "certificate": ["${file:own.pem}"], "key": ["${file:own.key}"] }""")]
    public void A_local_file_and_that_of_the_API_are_reported(string item)
    {
        using var directory = new TempDirectory();
        string file = Path.Combine(directory.Path, "own.pem");
        File.WriteAllText(file, IssuedByCa.Create("own.example.org", 24, Quarter).Chain);

        (_, NodeView view) = Look(ConfigWith(item), directory: directory.Path, api: new ApiCertificateSource(new(file, file), "n1"));

        Verdict[] findings = [.. CertificateFindings.Of(view)];
        Assert.That(findings.Select(finding => finding.Headline), Has.One.Contains("vision").And.One.Contains("the API"));
        Assert.That(findings.Select(finding => finding.You), Has.All.StartWith($"Renew n1:{file}"));
    }

    [Test]
    public void The_domains_is_in_the_status_and_raises_only_its_own_alert()
    {
        (FleetData fleet, NodeView view) = Look(ConfigWith(Fleets), domainHoursLeft: 24);

        Assert.That(Findings.All(fleet, view, []).Select(finding => finding.Headline), Has.One.Contains("for vpn.example.com expires"));
        Assert.That(
            Alarms.Of(fleet, view).Where(alarm => alarm.Text.Contains("certificate")).Select(one => one.Key),
            Is.EqualTo(["certificate"])
        );
    }

    [Test]
    public void A_renewal_replaces_each_copy_and_keeps_all_other_text()
    {
        string other = ItemOf(IssuedByCa.Create("old.example.org", 24));
        string config = new SealedText(ConfigWith(ItemOf(IssuedByCa.Create(Address, 24)), Fleets, other)).Text;
        var renewed = IssuedByCa.Create($"{Address} 2001:db8::1", 159);

        (string changed, int matches) = Renew(config, renewed, Source);

        Assert.That(matches, Is.EqualTo(2));
        Assert.That(changed, Does.Contain("in any script: заметка.").And.Contain("// another note"));
        Assert.That(
            Look(changed).View.Certificates.Skip(1).Select(one => $"{string.Join(' ', one.Names)},{one.Source}"),
            Is.EqualTo([$"{Address} 2001:db8::1,{Source}", "old.example.org,"])
        );
        Assert.That(Renew(changed, renewed, "n2:/other.pem").Config, Is.EqualTo(changed), "two followers must not take turns");
    }

    [TestCase("a.example.org b.example.org", 10, "", 2, false)]
    [TestCase("a.example.org", 100, "", 0, false)]
    [TestCase("a.example.org", 100, Source, 2, true)]
    [TestCase("*.example.org", 100, "", 2, true)]
    [TestCase("c.example.org", 100, Source, 0, false)]
    public void Only_a_later_one_for_the_same_names_is_taken(string names, int hoursLeft, string source, int matches, bool changes)
    {
        string config = ConfigWith(ItemOf(IssuedByCa.Create("a.example.org b.example.org", 24), Source));
        (string changed, int found) = Renew(config, IssuedByCa.Create(names, hoursLeft), source);
        Assert.That((found, changed != config), Is.EqualTo((matches, changes)));
    }

    [Test]
    public void One_that_apps_may_pin_is_not_replaced_by_that_of_a_CA()
    {
        string[] parts = SelfSigned.Pem("pinned", Address).Split("\n\n");
        Assert.That(Renew(ConfigWith(ItemOf(new(parts[0], parts[1]))), IssuedByCa.Create(Address, 159), "").Matches, Is.Zero);
    }

    [Test]
    public void The_engine_does_not_see_the_source()
    {
        string config = new SealedText(ConfigWith(ItemOf(IssuedByCa.Create(Address, 24), Source))).Text;
        JsonObject root = OperatorDocument.Parse(config, "test").ToJson();

        FleetOptions.Remove(root);

        Assert.That(root.ToJsonString(), Does.Not.Contain("fullchain"));
        Assert.That(LocalResources.FindAdded("", config), Is.Null);
    }

    private static (string Config, int Matches) Renew(string config, IssuedByCa renewed, string source) =>
        CertificateEditor.Renew(config, CertificateChain.Parse(renewed.Chain)!, renewed.Key, source);

    private static (FleetData Fleet, NodeView View) Look(
        string config,
        int domainHoursLeft = 1_000,
        string directory = "/nonexistent",
        ICertificateSource? api = null
    )
    {
        var domain = new FixedCertificate(IssuedByCa.Create("vpn.example.com", domainHoursLeft, Quarter).Chain);
        var inConfig = new ConfigCertificates(
            new VpnSite("n1", System.Net.IPAddress.Parse(Address), directory, directory, []),
            new(443),
            domain
        );
        FleetData fleet = FleetData.Empty with
        {
            Vpn = new VpnDocument { Version = 1, Text = new SealedText(config).Text },
        };
        var view = new NodeView
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            IsFresh = true,
        };
        return (fleet, new CertificateInventory(domain, api is null ? [inConfig] : [inConfig, api]).AddToView(view, fleet));
    }

    private sealed record FixedCertificate(string Pem) : IDomainCertificate;
}
