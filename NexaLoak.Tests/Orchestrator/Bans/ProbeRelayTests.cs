using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Bans.Freezes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What an app gets through the relay.</summary>
internal sealed class ProbeRelayTests
{
    private const string Answer = "HTTP/1.1 204 No Content\r\nServer: site\r\n\r\n";

    [TestCase("/generate_204", 3, Answer, ExpectedResult = "HTTP/1.1 204 No Content\r\nPadding: xxx\r\nServer: site\r\n\r\n")]
    [TestCase("/generate_204?s", 1, Answer, ExpectedResult = "HTTP/1.1 204 No Content\r\nPadding: x\r\nServer: site\r\n\r\n")]
    [TestCase("/generate_204", 0, Answer, ExpectedResult = Answer)]
    [TestCase("/generate_204", null, Answer, ExpectedResult = "")]
    [TestCase("/generate_204", 3, "", ExpectedResult = "")]
    [TestCase("/logo.png", null, Answer, ExpectedResult = Answer)]
    public async Task<string> Only_the_sites_answer_to_a_probe_changes(string path, int? padding, string answer)
    {
        using var limit = new CancellationTokenSource(Eventually.Limit);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var time = new ManualTimeProvider();
        var relay = new ProbeRelay(
            listener.LocalEndpoint,
            client => Task.FromResult($"{client}" == "[2001:db8::1]:5000" ? padding : 1),
            time,
            NullLogger.Instance
        );
        string request = $"GET {path} HTTP/1.1\r\n\r\n";
        byte[] sent = Encoding.ASCII.GetBytes($"PROXY TCP6 2001:db8::1 127.0.0.1 5000 80\r\n{request}");
        using var app = new StreamReader(await LocalSocket.ConnectAsync(listener.LocalEndpoint, limit.Token, sent));
        Task relaying = relay.ServeAsync(await listener.AcceptSocketAsync(limit.Token), limit.Token);

        using (TcpClient site = await listener.AcceptTcpClientAsync(limit.Token))
        {
            byte[] received = new byte[request.Length];
            await site.GetStream().ReadExactlyAsync(received, limit.Token);
            Assert.That(Encoding.ASCII.GetString(received), Is.EqualTo(request));
            await site.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer), limit.Token);
        }

        await time.AdvanceUntilAsync(() => relaying.IsCompleted, "the relay closes the connection");
        await relaying;
        return await app.ReadToEndAsync(limit.Token);
    }
}
