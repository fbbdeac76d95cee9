using System.Net;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>What follows from the engine's list of users with open requests.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class OnlineUserTests
{
    private static readonly OnlineUser Phone = new("nexaloak-user-1-0a1b2c3d", IPAddress.Parse("192.0.2.7"));

    [Test]
    public void A_logged_device_stays_open_for_as_long_as_it_is_online()
    {
        var devices = new OnlineDevices();
        var logged = new DeviceUse
        {
            User = 1,
            Device = DeviceKey.Of(1, Phone.Address),
            IdleMs = 2_000,
        };

        Assert.That(Uses([], [Phone], 0), Is.Empty, "a probe is online too");
        Assert.That(Uses([logged], [Phone], 5), Is.EqualTo([(true, 2_000L)]));
        Assert.That(Uses([], [Phone], 65), Is.EqualTo([(true, 62_000L)]));
        Assert.That(Uses([], [], 70), Is.Empty);
        Assert.That(Uses([], [Phone], 75), Is.Empty);

        (bool, long)[] Uses(DeviceUse[] uses, OnlineUser[] online, int second) =>
            [.. devices.Update(uses, online, TimeSpan.FromSeconds(second)).Select(use => (use.IsOpen, use.IdleMs))];
    }

    [Test]
    public void The_address_of_a_user_who_lingers_without_access_is_dropped_once()
    {
        var users = new LingeringUsers();

        Assert.That(Dropped(0, hasAccess: true), Is.Empty);
        Assert.That(Dropped(100), Is.Empty);
        Assert.That(Dropped(140), Is.Empty, "a disconnected client is listed until its timeout");
        Assert.That(users.Update([], _ => false, TimeSpan.FromSeconds(150)), Is.Empty);
        Assert.That(Dropped(160), Is.EqualTo([Phone.Address]));
        Assert.That(Dropped(300), Is.Empty);

        Assert.That(Dropped(400, hasAccess: true), Is.Empty);
        Assert.That(Dropped(500), Is.Empty, "another loss of access has its own grace");
        Assert.That(Dropped(560), Is.EqualTo([Phone.Address]));

        HashSet<IPAddress> Dropped(int second, bool hasAccess = false) =>
            users.Update([Phone], _ => hasAccess, TimeSpan.FromSeconds(second));
    }
}
