using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>The network of a user who updates through the tunnel.</summary>
internal sealed class TunnelNetworksTests
{
    [Test]
    public async Task It_is_that_of_the_last_active_device_and_is_forgotten_after_two_hours()
    {
        var (time, state) = (new ManualTimeProvider(), new FleetState());
        state.Send(FleetBuilder.Register(2), proposer: 2);
        List<DeviceUse> devices =
        [
            new()
            {
                User = 1,
                Address = "21.1.0.9",
                IdleMs = 10,
            },
            new()
            {
                User = 1,
                Address = "21.2.0.9",
                IdleMs = 5_000,
            },
            new() { User = 2, Address = FleetBuilder.Address(2) },
        ];
        var sessions = new OpenSessions(time, NullLogger<OpenSessions>.Instance);
        sessions.Follow(new ListedConnections { Devices = devices });
        var tunnels = new TunnelNetworks(sessions, NetworkTable.None, state, time, NullLogger<TunnelNetworks>.Instance);

        Assert.That(await NetworkAsync(1), Is.EqualTo("21.1.0.0/16"));
        Assert.That(await NetworkAsync(2), Is.Empty, "another server has forwarded this user");

        devices.RemoveAt(0);
        Assert.That(await NetworkAsync(1), Is.EqualTo("21.2.0.0/16"));

        devices.Clear();
        Assert.That(await NetworkAsync(1), Is.EqualTo("21.2.0.0/16"));
        Assert.That(await NetworkAsync(1), Is.Empty);

        async Task<string> NetworkAsync(ulong user)
        {
            time.Advance(TimeSpan.FromMinutes(61));
            return (await tunnels.FindAsync(user, CancellationToken.None)).Network;
        }
    }
}
