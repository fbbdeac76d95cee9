using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>The apps of some users, as one Xray client with a local port for each, and their connections to one server.</summary>
internal sealed class Apps(int firstUser) : IDisposable
{
    public const int Users = 300;

    private const int FirstPort = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly List<Socket> _open = [];

    public async Task StartAsync(NetworkFleet fleet, IPAddress server, JsonNode reality, CancellationToken cancellationToken)
    {
        string file = Path.Combine(fleet.Folder, $"apps-{firstUser}.json");
        string publicKey = $"{ClientServer.PublicKeyOf($"{reality["privateKey"]}")}";
        string config = $$"""
            {
              "log": { "access": "none" }, "inbounds": [{{Each(Inbound)}}], "outbounds": [{{Each(Outbound)}}],
              "routing": { "rules": [{{Each(Rule)}}] }
            }
            """;
        await File.WriteAllTextAsync(file, config, cancellationToken);
        ChildProcess xray = await fleet.Launcher.StartAsync("apps", ["xray", "run", "-c", file]);
        await NetworkFleet.ExpectAsync("the apps run", () => Task.FromResult(HasStarted(xray)), Timeout, cancellationToken);

        string Each(Func<int, string> part) => string.Join(',', Enumerable.Range(firstUser, Users).Select(part));

        static string Rule(int user) => $$"""{ "inboundTag": ["{{user}}"], "outboundTag": "{{user}}" }""";

        static string Inbound(int user) =>
            $$"""
                {
                  "tag": "{{user}}", "listen": "127.0.0.1", "port": {{FirstPort + user}}, "protocol": "dokodemo-door",
                  "settings": { "address": "203.0.113.80", "port": 80 }
                }
                """;

        string Outbound(int user) =>
            $$"""
                {
                  "tag": "{{user}}", "protocol": "vless",
                  "settings": {
                    "address": "{{server}}", "port": 443, "id": "{{CappedFleet.IdOf(user)}}", "encryption": "none",
                    "flow": "xtls-rprx-vision"
                  },
                  "streamSettings": { "security": "reality", "realitySettings": {
                    "serverName": "{{DefaultFleet.Domain}}", "publicKey": "{{publicKey}}", "shortId": "{{reality["shortIds"]![0]}}"
                  } }
                }
                """;
    }

    public static bool HasStarted(ChildProcess xray) => xray.LastLines.Any(line => line.EndsWith(" started", StringComparison.Ordinal));

    /// <summary>Opens connections at a rate, and makes one request on each.</summary>
    /// <exception cref="DemoException">One gets no response.</exception>
    public Task ConnectAsync(int count, double perSecond)
    {
        Socket[] added = [.. Enumerable.Range(0, count).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp))];
        _open.AddRange(added);
        return RequestAsync(added, perSecond);
    }

    /// <summary>Makes one more request on each connection, which also keeps it from timing out.</summary>
    /// <exception cref="DemoException">One gets no response.</exception>
    public Task UseAsync(TimeSpan within) => RequestAsync(_open, _open.Count / within.TotalSeconds);

    public void Dispose() => _open.ForEach(socket => socket.Dispose());

    private async Task RequestAsync(IEnumerable<Socket> sockets, double perSecond)
    {
        bool[] answered = await Task.WhenAll(sockets.Select((socket, index) => AnswersAsync(socket, index % Users, index / perSecond)));
        if (answered.Contains(false))
        {
            throw new DemoException($"{answered.Count(one => !one)} of {answered.Length} connections got no response.");
        }
    }

    private async Task<bool> AnswersAsync(Socket socket, int user, double afterSeconds)
    {
        await Task.Delay(TimeSpan.FromSeconds(afterSeconds));
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            if (!socket.Connected)
            {
                await socket.ConnectAsync(IPAddress.Loopback, FirstPort + firstUser + user, timeout.Token);
            }

            await socket.SendAsync("GET /0 HTTP/1.1\r\nHost: 203.0.113.80\r\n\r\n"u8.ToArray(), timeout.Token);
            byte[] response = new byte[512];
            await socket.ReceiveAsync(response, timeout.Token);
            return response.AsSpan().StartsWith("HTTP/1.1 200"u8);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
