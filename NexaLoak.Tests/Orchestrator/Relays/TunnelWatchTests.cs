using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>A relay with real engines, whose exit node is cut off without a reset.</summary>
[Slow]
public sealed class TunnelWatchTests
{
    private const int IpMinTtl = 21;

    [Test]
    public async Task A_relay_closes_users_connections_when_its_tunnel_drops_all_packets([Values] bool isXray)
    {
        Engine engine = Installed.Require(isXray);
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        using var service = new TcpListener(IPAddress.Loopback, 0);
        using var router = new TcpListener(IPAddress.Loopback, 0);
        service.Start();
        router.Start();
        var fleet = new LoopbackFleet(((IPEndPoint)service.LocalEndpoint).Port);
        fleet.Send(RelayFleet.Hide(), 3);
        fleet.Open();
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        using var entry = new ReverseRelaySupervisor(
            folder.Path,
            new FixedEngine(engine, isXray),
            launcher,
            fleet.ReporterOf(1),
            fleet.RaftOf(1),
            fleet.State,
            TimeProvider.System,
            NullLogger<ReverseRelaySupervisor>.Instance
        );
        await entry.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => Directory.GetFiles(folder.Path, "*entry.pid").Length == 1, "the relay's engine runs");

        Relay relay = fleet.Relay;
        using TcpClient toEntry = await ConnectAsync(relay.JoinPort, _ => Task.FromResult(true));
        string config = Path.Combine(folder.Path, "exit.json");
        Relay routed = relay with { JoinPort = ((IPEndPoint)router.LocalEndpoint).Port };
        await File.WriteAllTextAsync(config, RelayConfiguration.OfExit(routed, RelayKeys.Of(relay, isXray), isXray).ToJsonString());
        await using ChildProcess exit = await launcher.StartAsync("exit", engine.Run(config));
        using TcpClient toExit = await router.AcceptTcpClientAsync(timeout.Token);
        Task routing = Task.WhenAll(
            toExit.GetStream().CopyToAsync(toEntry.GetStream(), timeout.Token),
            toEntry.GetStream().CopyToAsync(toExit.GetStream(), timeout.Token)
        );
        Task<Socket> greeting = GreetAsync(service, timeout.Token);
        using TcpClient user = await ConnectAsync(relay.Ports[0].Public, client => GetsReplyAsync(client, timeout.Token));
        using Socket served = await greeting;

        // The kernel now discards every packet for this socket.
        toEntry.Client.SetRawSocketOption(0, IpMinTtl, BitConverter.GetBytes(255));

        Assert.That(await GetsReplyAsync(user, timeout.Token), Is.False, "the open connection ends");
        using TcpClient next = await ConnectAsync(relay.Ports[0].Public, _ => Task.FromResult(true));
        Assert.That(await GetsReplyAsync(next, timeout.Token), Is.False, "a new connection does not hang");
        await timeout.CancelAsync();
        await routing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await entry.StopAsync(CancellationToken.None);
    }

    private static async Task<Socket> GreetAsync(TcpListener service, CancellationToken cancellationToken)
    {
        Socket socket = await service.AcceptSocketAsync(cancellationToken);
        await socket.SendAsync(new byte[1], cancellationToken);
        return socket;
    }

    private static async Task<bool> GetsReplyAsync(TcpClient client, CancellationToken cancellationToken)
    {
        try
        {
            await client.Client.SendAsync(new byte[1], cancellationToken);
            return await client.Client.ReceiveAsync(new byte[1], cancellationToken) == 1;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<TcpClient> ConnectAsync(int port, Func<TcpClient, Task<bool>> isUsable)
    {
        TcpClient? client = null;
        await Eventually.HoldsAsync(TryAsync, $"port {port} serves");
        return client!;

        async Task<bool> TryAsync()
        {
            client?.Dispose();
            client = new TcpClient(AddressFamily.InterNetwork);
            try
            {
                await client.ConnectAsync(IPAddress.Loopback, port);
                return await isUsable(client);
            }
            catch (SocketException)
            {
                return false;
            }
        }
    }

    private sealed class FixedEngine(Engine engine, bool isXray) : IVpnEngine
    {
        public Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken) =>
            Task.FromResult<(IReadOnlyList<string>, bool)>((engine.Run(file), isXray));
    }
}
