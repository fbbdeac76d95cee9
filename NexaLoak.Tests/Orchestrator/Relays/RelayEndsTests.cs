using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Both ends of a relay that the exit opens itself, as the servers run them, and a third server that tries it.</summary>
[Slow]
public sealed class RelayEndsTests
{
    private const string Service = """
        { "log": { "loglevel": "warning" }, "inbounds": [{ "listen": "127.0.0.1", "port": PORT, "protocol": "vmess", "settings": { "clients": [{ "id": "USER" }] } }], "outbounds": [{ "protocol": "freedom" }] }
        """;

    [Test]
    [Long]
    public async Task A_relay_to_a_service_without_a_page_is_open_only_while_the_service_is_there()
    {
        V2Ray.Require();
        int servicePort = FreePorts.Find([IPAddress.Any], count: 1)[0];
        var fleet = new LoopbackFleet(servicePort);
        fleet.Send(RelayFleet.Hide(), 3);
        fleet.Open();
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        using ReverseRelaySupervisor entry = End(fleet, 1, folder.Path, launcher);
        await entry.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => Directory.GetFiles(folder.Path, "*entry.pid").Length == 1, "the entry runs");
        await Eventually.HoldsAsync(() => ConnectsAsync(fleet.Relay.Ports[0].Public), "it takes connections");

        using var prober = new RelayProber(
            new WayCheck(fleet.State, new ServedPort(IsTls: true, HasPage: false), new NodeDescription("c1", "n2", "vpn.example.com", "example.com", folder.Path, "", new Dictionary<NodeId, string>())),
            fleet.ReporterOf(2), fleet.RaftOf(2), fleet.State, TimeProvider.System,
            NullLogger<RelayProber>.Instance);
        await prober.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => fleet.Relay.State != RelayState.Made, "the third server has tried it");
        Assert.That(fleet.Relay.State, Is.EqualTo(RelayState.Shut), "the exit is off");

        using ReverseRelaySupervisor exit = End(fleet, 3, folder.Path, launcher);
        await exit.StartAsync(CancellationToken.None);
        string service = Path.Combine(folder.Path, "service");
        await File.WriteAllTextAsync(service, Service.Replace("PORT", $"{servicePort}", StringComparison.Ordinal).Replace("USER", V2Ray.User, StringComparison.Ordinal));
        await using (ChildProcess running = await launcher.StartAsync("the service", [V2Ray.Program, "-config", service]))
        {
            await Eventually.Holds(() => fleet.Relay.State == RelayState.Open, "it is open");
        }

        await Eventually.Holds(() => fleet.Relay.State == RelayState.Shut, "the service is dead, and its server is not");

        int port = fleet.Relay.Ports[0].Public;
        fleet.Close();
        await Eventually.Holds(() => Directory.GetFiles(folder.Path, "*.json").Length == 0 && IsFree(port), "nothing is left of a relay that is closed");
        await Task.WhenAll(prober.StopAsync(CancellationToken.None), exit.StopAsync(CancellationToken.None), entry.StopAsync(CancellationToken.None));
    }

    [Test]
    public async Task An_entry_gets_another_port_for_one_that_a_stranger_has()
    {
        V2Ray.Require();
        var fleet = new LoopbackFleet(servicePort: 443);
        fleet.Send(RelayFleet.Hide(), 3);
        int wish = fleet.Open();
        using var stranger = new TcpListener(IPAddress.Any, wish);
        stranger.Start();
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        using ReverseRelaySupervisor entry = End(fleet, 1, folder.Path, launcher);
        await entry.StartAsync(CancellationToken.None);

        await Eventually.HoldsAsync(async () => fleet.Relay.Ports[0].Public is var port && port != wish && await ConnectsAsync(port), "the entry takes connections at another port");
        await entry.StopAsync(CancellationToken.None);
    }

    [Test]
    public async Task In_the_data_plane_a_relay_outlives_the_node_is_adopted_and_ends_if_it_was_closed_meanwhile()
    {
        V2Ray.Require();
        var fleet = new LoopbackFleet(servicePort: 443);
        fleet.Send(RelayFleet.Hide(), 3);
        fleet.Open();
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        await using var plane = new LocalDataPlane();
        string name = $"{DataPlaneClient.RelayPrefix}{fleet.Relay.Number}-entry";

        await RunNodeAsync(() => ConnectsAsync(fleet.Relay.Ports[0].Public), "the entry takes connections");
        int pid = await PidAsync();
        Assert.That(await ConnectsAsync(fleet.Relay.Ports[0].Public), Is.True, "without a node");

        using var log = new LogSink();
        await RunNodeAsync(() => Task.FromResult(log.Informations.Any()), "it is adopted", log.CreateLogger<ReverseRelaySupervisor>());
        Assert.That(await PidAsync(), Is.EqualTo(pid));

        fleet.Close();
        await RunNodeAsync(async () => await PidAsync() == 0, "the closed relay has ended");

        async Task<int> PidAsync() => (await plane.Client.DescribeAsync(name)).Pid;

        async Task RunNodeAsync(Func<Task<bool>> until, string what, ILogger<ReverseRelaySupervisor>? logger = null)
        {
            using ReverseRelaySupervisor node = End(fleet, 1, folder.Path, launcher, plane.Client, logger);
            await node.StartAsync(CancellationToken.None);
            await Eventually.HoldsAsync(until, what);
            await node.StopAsync(CancellationToken.None);
        }
    }

    private static ReverseRelaySupervisor End(
        LoopbackFleet fleet, ulong node, string folder, ChildLauncher launcher, DataPlaneClient? dataPlane = null,
        ILogger<ReverseRelaySupervisor>? logger = null) =>
        new(folder, new InstalledV2Ray(), launcher, fleet.ReporterOf(node), fleet.RaftOf(node), fleet.State, TimeProvider.System,
            logger ?? NullLogger<ReverseRelaySupervisor>.Instance, dataPlane);

    private static bool IsFree(int port)
    {
        using IDisposable? taken = EntryPorts.Take(port);
        return taken is not null;
    }

    private static async Task<bool> ConnectsAsync(int port)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private sealed class InstalledV2Ray : IVpnEngine
    {
        public Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken) =>
            Task.FromResult<(IReadOnlyList<string>, bool)>(([V2Ray.Program, "-config", file], false));
    }
}
