using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Providers.Cloudflare;

/// <summary>What an operator reads, and whether his node starts, when Cloudflare does not let it in.</summary>
[TestFixture]
[CancelAfter(60_000)]
public sealed class CloudflareTroubleTests
{
    private string _token = null!;

    [SetUp]
    public void WriteToken() => File.WriteAllText(_token = Path.GetTempFileName(), new string('t', 40));

    [TearDown]
    public void DeleteToken() => File.Delete(_token);

    [Test]
    public async Task An_error_that_may_pass_ends_the_first_start_only()
    {
        await using CannedServer server = Refusing(403, 10000, "Authentication error");
        using DomainAccess access = Access(server.BaseAddress);

        Assert.That(() => access.CheckAsync(isFirstStart: false), Throws.Nothing);
        Assert.That(() => access.CheckAsync(isFirstStart: true), Throws.TypeOf<OperatorException>().With.Message.Contains("cloudflarestatus.com"));
    }

    [Test]
    public async Task An_error_about_the_token_ends_the_first_start_only()
    {
        await using CannedServer server = Refusing(400, 10001, "Unable to authenticate request");
        using DomainAccess access = Access(server.BaseAddress);

        Assert.That(() => access.CheckAsync(isFirstStart: false), Throws.Nothing);
        Assert.That(
            () => access.CheckAsync(isFirstStart: true),
            Throws.TypeOf<OperatorException>()
                .With.Message.Contains("API Tokens").And.Message.Contains(_token).And.Message.Contains("Global API Key"));
    }

    [Test]
    public async Task A_certificate_from_an_unknown_CA_is_named_as_the_cause(CancellationToken ct)
    {
        using X509Certificate2 certificate = Certificate(-1, 1);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task serving = ServeAsync(listener, certificate, ct);
        using CloudflareClient client = Client(new Uri($"https://{listener.LocalEndpoint}/client/v4/"));

        CloudflareResult<IReadOnlyList<Zone>> result = await client.Zones.GetAsync(new ZoneFilter(), ct);

        Assert.That(result.Reason, Does.Contain("UntrustedRoot").And.Not.Contain("inner exception"));
        await serving;
    }

    [TestCase(-2, -1)]
    [TestCase(1, 2)]
    public async Task A_certificate_out_of_its_time_points_to_this_machines_clock(int fromDays, int toDays, CancellationToken ct)
    {
        using X509Certificate2 certificate = Certificate(fromDays, toDays);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task serving = ServeAsync(listener, certificate, ct);
        using CloudflareClient client = Client(new Uri($"https://{listener.LocalEndpoint}/client/v4/"));

        CloudflareResult<IReadOnlyList<Zone>> result = await client.Zones.GetAsync(new ZoneFilter(), ct);

        Assert.That(result.Outcome, Is.EqualTo(CloudflareOutcome.Transient));
        Assert.That(result.Reason, Does.Contain("not valid at the time of this machine's clock").And.Contain("set the clock"));
        await serving;
    }

    private static CannedServer Refusing(int status, int code, string message)
    {
        string body = $$"""{"result":null,"success":false,"errors":[{"code":{{code}},"message":"{{message}}"}],"messages":[]}""";
        string head = $"HTTP/1.1 {status} No\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\nConnection: close";
        return new CannedServer(_ => $"{head}\r\n\r\n{body}");
    }

    private DomainAccess Access(Uri api) => new(
        new CloudflareServiceDomains(Client(api), new CloudflareSettings(api, "example.com", null, "vpn.example.com", TimeSpan.FromSeconds(60), _token)),
        new CloudflareTokenFile(_token), new FakeRaft(new FakeLog()), new FakeLog().State, new DnsAccessReport(),
        TimeProvider.System, NullLogger<DomainAccess>.Instance);

    private CloudflareClient Client(Uri api) => new(new CloudflareOptions { BaseAddress = api, Token = new CloudflareTokenFile(_token), ReadRetries = 0 });

    private static X509Certificate2 Certificate(int fromDays, int toDays) => SelfSigned.Create("127.0.0.1", "127.0.0.1", fromDays, toDays);

    private static async Task ServeAsync(TcpListener listener, X509Certificate2 certificate, CancellationToken ct)
    {
        using TcpClient client = await listener.AcceptTcpClientAsync(ct);
        await using var stream = new SslStream(client.GetStream());
        try
        {
            await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = certificate }, ct);
            await stream.CopyToAsync(Stream.Null, ct);
        }
        catch (Exception error) when (error is AuthenticationException or IOException)
        {
            // The client refuses the certificate, as it must.
        }
    }
}
