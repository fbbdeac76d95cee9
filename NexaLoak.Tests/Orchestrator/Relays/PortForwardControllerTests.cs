using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>An entry whose kernel leads users on, in a network of its own.</summary>
[Slow]
public sealed class PortForwardControllerTests
{
    [Test]
    public async Task The_kernel_leads_on_what_comes_to_a_port_that_no_other_program_has_until_the_relay_is_closed()
    {
        Prerequisites.Root();
        Prerequisites.Program("nft");

        var fleet = new LoopbackFleet(servicePort: 443);
        int wish = fleet.Open();
        using var stranger = new TcpListener(IPAddress.Any, wish);
        stranger.Start();
        using var folder = new TempDirectory();
        using ChildLauncher launcher = OwnNetwork.Enter();
        Assert.That((await RunAsync("ip link add wire type veth peer name far && ip address add 192.0.2.1/24 dev wire && ip link set wire up && ip route add default dev wire")).IsSuccess, Is.True);
        var time = new SleepyTime();
        using var keeper = new PortForwardController(
            new NetworkChanges(folder.Path, launcher, TimeProvider.System), fleet.ReporterOf(1), fleet.RaftOf(1), fleet.State, time, NullLogger<PortForwardController>.Instance);
        await keeper.StartAsync(CancellationToken.None);

        await Eventually.HoldsAsync(
            async () => fleet.Relay.Ports[0].Public is var port && port != wish && (await ReadRulesAsync()).Contains($"{port} : 127.0.0.3 . 443", StringComparison.Ordinal), "another port leads to the exit");
        int held = fleet.Relay.Ports[0].Public;
        Assert.That(EntryPorts.Take(held), Is.Null, "the port is held");

        // As a system does that reads its own firewall rules again.
        Assert.That((await RunAsync("nft flush ruleset")).IsSuccess, Is.True);
        time.Suspend(TimeSpan.FromSeconds(20));
        await Eventually.HoldsAsync(async () => (await ReadRulesAsync()).Contains($"{held} : 127.0.0.3 . 443", StringComparison.Ordinal), "the port leads there again");

        fleet.Close();
        await Eventually.HoldsAsync(async () => (await ReadRulesAsync()).Length == 0, "the kernel leads nobody on any more");
        using IDisposable? free = EntryPorts.Take(held);
        Assert.That(free, Is.Not.Null, "the port is free again");
        await keeper.StopAsync(CancellationToken.None);

        Task<ProgramOutcome> RunAsync(string script) => ProgramOutcome.OfAsync(launcher, ["/bin/bash", "-c", script], CancellationToken.None);

        async Task<string> ReadRulesAsync() => string.Join('\n', (await RunAsync("nft list ruleset")).Lines);
    }
}
