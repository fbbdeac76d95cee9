using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using NexaLoak.Orchestrator.Features.Health;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>One probe, against everything that may listen on a VPN port.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
internal sealed class ServiceProbeTests
{
    private const string Executable = "/usr/bin/v2ray";

    // Only a hang may reach the limits.
    private static readonly HealthOptions Patient = new() { ProbeTimeout = TimeSpan.FromSeconds(30), AnswerTimeout = TimeSpan.FromSeconds(30) };

    private static IEnumerable<TestCaseData> Inbounds()
    {
        object vless = new { clients = new[] { new { id = Guid.NewGuid() } }, decryption = "none" };
        object tls = new { certificates = new[] { new { certificateFile = "node.crt", keyFile = "node.key" } } };
        yield return Case("VLESS", new { protocol = "vless", settings = vless });
        yield return Case("VLESS with TLS", new { protocol = "vless", settings = vless, streamSettings = new { security = "tls", tlsSettings = tls } });
        yield return Case("VLESS over WebSocket", new { protocol = "vless", settings = vless, streamSettings = new { network = "ws" } });
        yield return Case("VMess", new { protocol = "vmess", settings = new { clients = new[] { new { id = Guid.NewGuid() } } } });

        static TestCaseData Case(string name, object inbound) => new TestCaseData(JsonSerializer.SerializeToNode(inbound)).SetArgDisplayNames(name);
    }

    [TestCaseSource(nameof(Inbounds))]
    public async Task V2Ray_answers_and_logs_nothing_and_is_silent_when_it_hangs(System.Text.Json.Nodes.JsonNode inbound)
    {
        Prerequisites.Program(Executable);

        using var folder = new TemporaryFolder();
        SelfSigned.Write(folder.FullName, "node", "vpn");
        int port = Alone.FreePort();
        inbound = inbound.DeepClone();
        (inbound["listen"], inbound["port"]) = ("127.0.0.1", port);
        string file = Path.Combine(folder.FullName, "v2ray.json");
        await File.WriteAllTextAsync(file, $$"""{"log":{"loglevel":"warning"},"inbounds":[{{inbound.ToJsonString()}}],"outbounds":[{"protocol":"freedom"}]}""");
        using ProgramRun service = ProgramRun.StartCommand("env", "-C", folder.FullName, Executable, "-config", file);
        var endpoint = new IPEndPoint(IPAddress.Loopback, port);
        await Eventually.HoldsAsync(async () => await AskAsync(endpoint, Patient) == ProbeResult.Success, "V2Ray answers");

        for (int probe = 0; probe < 10; probe++)
        {
            Assert.That(await AskAsync(endpoint, Patient), Is.EqualTo(ProbeResult.Success));
        }

        Assert.That(service.Output, Has.None.Contains("rejected"), "a probe leaves no line in the service's log");

        await ProgramRun.SignalAsync(service.Pid, "STOP");
        Assert.That(await AskAsync(endpoint, Patient with { AnswerTimeout = TimeSpan.FromMilliseconds(200) }), Is.EqualTo(ProbeResult.Silence));
        await ProgramRun.SignalAsync(service.Pid, "CONT");
        Assert.That(await AskAsync(endpoint, Patient), Is.EqualTo(ProbeResult.Success));
    }

    [TestCase(SocketError.NetworkUnreachable, true)]
    [TestCase(SocketError.TooManyOpenSockets, false)]
    public void A_missing_route_is_a_failure_and_a_local_shortage_is_not(SocketError error, bool isFailure) =>
        Assert.That(ServiceProbe.Classify(error), Is.EqualTo(isFailure ? ProbeResult.Failure : ProbeResult.Inconclusive));

    [Test]
    public async Task A_port_that_takes_connections_and_says_nothing_is_silent()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<Socket> accepted = listener.AcceptSocketAsync();
        ProbeResult result = await AskAsync((IPEndPoint)listener.LocalEndpoint, Patient with { AnswerTimeout = TimeSpan.FromMilliseconds(200) });
        Assert.That(result, Is.EqualTo(ProbeResult.Silence));
        using Socket connection = await accepted;
    }

    [Test]
    public async Task A_connection_that_the_system_resets_at_the_end_of_a_process_is_no_answer()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<ProbeResult> probe = AskAsync((IPEndPoint)listener.LocalEndpoint, Patient);
        using (Socket connection = await listener.AcceptSocketAsync())
        {
            Assert.That(await connection.ReceiveAsync(new byte[1]), Is.Zero, "the probe has nothing to say");
            connection.LingerState = new LingerOption(enable: true, seconds: 0);
        }

        Assert.That(await probe, Is.EqualTo(ProbeResult.Silence));
    }

    [Test]
    public async Task A_port_that_nobody_has_fails()
        => Assert.That(await AskAsync(new IPEndPoint(IPAddress.Loopback, Alone.FreePort()), Patient), Is.EqualTo(ProbeResult.Failure));

    private static Task<ProbeResult> AskAsync(IPEndPoint endpoint, HealthOptions options)
        => ServiceProbe.AskAsync(endpoint, options, TimeProvider.System, CancellationToken.None);
}
