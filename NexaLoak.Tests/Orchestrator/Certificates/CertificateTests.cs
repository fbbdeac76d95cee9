using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Certificates.Acme;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.Providers;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>Certificates from pebble, the test server of Let's Encrypt's makers, which asks the emulated Cloudflare's name server for the proof.</summary>
[Parallelizable]
[Long]
public sealed class CertificateTests
{
    // Debian 12's pebble has no ARI. Name a newer one to test that too.
    private static readonly string Program = Prerequisites.Find("pebble") ?? "";

    private SkippingTimeProvider _time = null!;
    private FakeLog _log = null!;
    private TempDirectory _folder = null!;
    private CloudflareEmulator _cloud = null!;
    private ProgramRun _pebble = null!;
    private CloudflareClient _client = null!;
    private HttpClient _http = null!;
    private Uri _directory = null!;

    [SetUp]
    public async Task StartAsync()
    {
        Prerequisites.Require(File.Exists(Program), "pebble");

        _time = new SkippingTimeProvider();
        _time.Advance(DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch);
        _log = new FakeLog();
        _folder = new TempDirectory();
        _cloud = await Alone.StartCloudAsync();
        string token = Path.Combine(_folder.Path, "token");
        await File.WriteAllTextAsync(token, _cloud.Token);
        _client = new CloudflareClient(new CloudflareOptions { BaseAddress = _cloud.ApiBaseAddress, Token = new CloudflareTokenFile(token) });
        (_directory, _pebble) = StartPebble();
        _http = new HttpClient(new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, certificate, _, _) => certificate?.Subject == "CN=localhost" });
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    return (await _http.GetStringAsync(_directory)).Length > 0;
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            "pebble answers");
    }

    [TearDown]
    public async Task StopAsync()
    {
        _http?.Dispose();
        _client?.Dispose();
        _pebble?.Dispose();
        if (_cloud is not null)
        {
            await _cloud.DisposeAsync();
        }

        _folder?.Dispose();
    }

    [Test]
    public async Task The_domain_and_all_names_below_it_get_a_certificate_that_is_renewed_in_time()
    {
        var secrets = new FakeSecrets();
        using CertificateService service = CreateService(secrets, "vpn.example.com");
        Assert.That(CertificatesV1.Describe(service.Describe()), Does.Contain("nexaloak dns certificate enable"));

        string answer = CertificatesV1.Describe(await service.BeginAsync(_directory, "admin@example.com", "alice", default));

        Assert.That(answer, Does.StartWith("The certificate for vpn.example.com and *.vpn.example.com is valid until "));
        Assert.That(_cloud.Records, Is.Empty, "nothing is left of the proof");
        using (var certificate = X509Certificate2.CreateFromPem(secrets.Read("domain-tls")!, secrets.Read("domain-tls")!))
        {
            Assert.That(certificate.HasPrivateKey, Is.True, "it fits its key");
        }

        Assert.That(service.IsDue(service.Wanted[0], CertificateRenewal.None), Is.False);
        string first = secrets.Read("domain-tls")!;
        IssuedCertificate issued = IssuedCertificate.Parse(first)!;
        RenewalWindow? window = await new AcmeClient(_http, _time).GetRenewalWindowAsync(_directory, issued.Id!, default);
        bool hasAri = (await _http.GetStringAsync(_directory)).Contains("renewalInfo", StringComparison.Ordinal);
        Assert.That(window?.Start, hasAri ? Is.InRange(issued.NotBefore, issued.NotAfter) : Is.Null);

        _time.Advance((issued.NotAfter - issued.NotBefore) * 0.67);
        Assert.That(service.IsDue(service.Wanted[0], CertificateRenewal.None), Is.True);
        await service.RenewAsync(service.Account!, _ => true, default);
        Assert.That(secrets.Read("domain-tls"), Is.Not.EqualTo(first));

        // As after a rollback: the CA has seen this certificate replaced already.
        secrets.Texts["domain-tls"] = first;
        await service.RenewAsync(service.Account!, _ => true, default);
        Assert.That(secrets.Read("domain-tls"), Is.Not.EqualTo(first));
    }

    [Test]
    public async Task A_name_directly_below_another_and_the_admin_name_get_certificates([Values] bool isUpgradeFinished)
    {
        _log.Require(isUpgradeFinished ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportRenewals));
        _log.Require(new Command { SetName = new SetName { Name = "a.example.com" } });
        _log.Require(new Command { SetName = new SetName { Name = "vpn.a.example.com", IsPrimary = true } });
        _log.Require(new Command { SetAdminName = new SetAdminName { Name = "office.example.com" } });
        var secrets = new FakeSecrets();
        using CertificateService service = CreateService(secrets, "vpn.a.example.com");
        var account = CertificateAccount.Create(_directory, "");

        Dictionary<string, OperatorException?> outcomes = await service.RenewAsync(account, _ => true, default);

        Assert.That(outcomes.Values, Has.Count.EqualTo(isUpgradeFinished ? 3 : 2).And.All.Null);
        Assert.That(DomainCertificates.Covers(secrets.Read("domain-tls")!, "vpn.a.example.com"), Is.True);
        Assert.That(DomainCertificates.Covers(secrets.Read("domain-tls")!, "a.example.com"), Is.True);
        Assert.That(DomainCertificates.NamesOf(secrets.Read("admin-tls")!), Is.EqualTo(["*.example.com"]));
        Assert.That(_cloud.Records, Is.Empty);
    }

    [Test]
    public async Task A_broken_connection_and_a_record_that_appears_after_a_minute_do_not_fail_the_order()
    {
        ActiveFault fault = _cloud.Faults.Add(new FaultRule { Kind = FaultKind.DropAfter, Method = "POST" });
        var late = new LateRecords(CreateRecords(), _cloud.Zone, TimeSpan.FromMinutes(1));

        using CertificateService service = CreateService(new FakeSecrets(), "vpn.example.com", late, late);
        await service.BeginAsync(_directory, "", "alice", default);

        Assert.That(service.Describe().ExpiresAt, Is.Not.Null);
        Assert.That(fault.Hits, Is.EqualTo(1));
        Assert.That(_cloud.Records, Is.Empty);
    }

    [Test]
    public void A_refusal_says_why_and_leaves_what_there_is()
    {
        var secrets = new FakeSecrets();
        secrets.Texts["domain-tls"] = "mine";

        Assert.That(
            () => CreateService(secrets, "vpn.example.org").BeginAsync(_directory, "", "alice", default),
            Throws.TypeOf<OperatorException>().With.Message.StartsWith("Failed to get a certificate for vpn.example.org: Cloudflare shows "
                + "no zone"));
        Assert.That(secrets.Texts, Is.EquivalentTo(new Dictionary<string, string> { ["domain-tls"] = "mine" }));
    }

    private CloudflareSettings Settings => new(_cloud.ApiBaseAddress, "example.com", null, "vpn.example.com", TimeSpan.FromMinutes(1), null);

    private CloudflareTextRecords CreateRecords() => new(_client, Settings);

    private CertificateService CreateService(IFleetSecrets secrets, string domain, ITextRecords? records = null, TimeProvider? clock = null)
    {
        clock ??= new SkippingTimeProvider();
        var lookup = new NameServerLookup("example.com", _cloud.DnsEndPoint) { Timeout = Eventually.Limit };
        var zones = new CloudflareServiceDomains(_client, Settings);
        var propagation = new DnsPropagation(lookup, zones, clock, NullLogger<DnsPropagation>.Instance);
        var challenges = new ChallengeRecords(records ?? CreateRecords(), propagation, clock, NullLogger<ChallengeRecords>.Instance);
        var issuer = new CertificateIssuer(new StrictAuthority(new AcmeClient(_http, TimeProvider.System)), challenges, zones);
        var self = new NodeDescription("c1", "n1", domain, "example.com", _folder.Path, "", new Dictionary<NodeId, string>());
        return new CertificateService(issuer, new CertificateStore(secrets, _log.State, self), secrets, _log.State, self, _time);
    }

    private (Uri Directory, ProgramRun Run) StartPebble()
    {
        string pem = Path.Combine(_folder.Path, "pebble.pem");
        File.WriteAllText(pem, SelfSigned.Pem("localhost"));
        int port = Alone.FreePort();
        var settings = new JsonObject
        {
            ["listenAddress"] = $"127.0.0.1:{port}", ["managementListenAddress"] = $"127.0.0.1:{Alone.FreePort()}", ["certificate"] = pem, ["privateKey"] = pem, ["httpPort"] = 1, ["tlsPort"] = 1,
        };
        string configuration = Path.Combine(_folder.Path, "pebble.json");
        File.WriteAllText(configuration, new JsonObject { ["pebble"] = settings }.ToJsonString());

        // The client tries eight nonces. If 30 % were rejected, one run in 300 would fail by chance.
        return (new Uri($"https://127.0.0.1:{port}/dir"), ProgramRun.StartCommand(
            "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=15",
            Program, "-config", configuration, "-dnsserver", _cloud.DnsEndPoint.ToString()));
    }
}
