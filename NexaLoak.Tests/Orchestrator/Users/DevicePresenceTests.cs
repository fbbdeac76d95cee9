using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Which of a user's addresses get through, as servers and the replicated state decide it together.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class DevicePresenceTests
{
    private const uint Home = 30;
    private const uint Mobile = 20;
    private const uint Laptop = 10;

    private static readonly int RefusalSteps = (int)(DevicePresence.RefusalPeriod / DevicePresence.Interval);
    private static readonly int ToleratedSteps = (int)(DevicePresence.Tolerance / DevicePresence.Interval);

    [TestCase(0, true)]
    [TestCase(1, true)]
    [TestCase(0, false)]
    public void Two_addresses_that_share_one_device_take_turns(int secondServer, bool keepsConnections)
    {
        var account = new Account(limit: 1) { KeepsConnections = keepsConnections };
        account.Run(3, (Home, 0));

        Assert.That(account.Run(ToleratedSteps, (Home, 0), (Mobile, secondServer)), Is.All.Empty);
        uint[][] refused = account.Run(4 * RefusalSteps, (Home, 0), (Mobile, secondServer));

        Assert.That(refused[3..RefusalSteps], Is.All.EquivalentTo((uint[])[Home]));
        Assert.That(refused[(RefusalSteps + 7)..(2 * RefusalSteps)], Is.All.EquivalentTo((uint[])[Mobile]));
        Assert.That(refused.Count(step => step.Length == 1), Is.GreaterThan(refused.Length * 0.85));
        Assert.That(refused.Max(step => step.Length), Is.EqualTo(1));
    }

    [Test]
    public void A_displaced_address_is_refused_on_every_server_and_shown_even_if_it_pauses()
    {
        var account = new Account(limit: 1);
        account.Run(3, (Home, 0));
        account.Run(ToleratedSteps + 3, (Home, 0), (Mobile, 0));
        account.Run(10, (Mobile, 0));

        Assert.That((account.Devices.CountOf(1), account.Devices.CountRefused(1)), Is.EqualTo((1, 1)));
        Assert.That(account.Run(5, (Home, 1), (Mobile, 0)), Is.All.EquivalentTo((uint[])[Home]));
    }

    [TestCase(0)]
    [TestCase(1)]
    public void A_phone_changes_networks_back_and_forth_and_is_never_refused(int secondServer)
    {
        var account = new Account(limit: 1);
        for (int round = 0; round < 3; round++)
        {
            Assert.That(account.Run(4, (Home, 0)), Is.All.Empty);
            Assert.That(account.Run(4, (Mobile, secondServer)), Is.All.Empty);
        }

        Assert.That((account.Devices.CountOf(1), account.Devices.CountRefused(1)), Is.EqualTo((1, 0)));
    }

    [TestCase(0)]
    [TestCase(1)]
    public void A_refused_address_gets_in_once_the_newer_one_is_silent_although_its_sockets_remain(int secondServer)
    {
        var account = new Account(limit: 1);
        account.Run(3, (Home, 0));
        Assert.That(account.Run(ToleratedSteps + 4, (Home, 0), (Mobile, secondServer))[^1], Is.EqualTo([Home]));

        Assert.That(account.Run(RefusalSteps, (Home, 0))[4..], Is.All.Empty);
    }

    [Test]
    public void A_phone_that_changes_networks_does_not_displace_the_users_other_device()
    {
        var account = new Account(limit: 2);
        account.Run(3, (Laptop, 0));
        account.Run(3, (Laptop, 0), (Home, 0));

        Assert.That(account.Run(10, (Laptop, 0), (Mobile, 0)), Is.All.Empty);
        Assert.That(account.Devices.CountOf(1), Is.EqualTo(2));
    }

    [TestCase(0)]
    [TestCase(1)]
    public void A_phone_that_uses_both_networks_at_each_change_is_never_refused(int secondServer)
    {
        var account = new Account(limit: 1);
        for (int round = 0; round < 4; round++)
        {
            Assert.That(account.Run(8, round % 2 == 0 ? (Home, 0) : (Mobile, secondServer)), Is.All.Empty);
            Assert.That(account.Run(ToleratedSteps, (Home, 0), (Mobile, secondServer)), Is.All.Empty);
        }
    }

    [Test]
    public void A_phone_may_use_both_address_families_and_a_proxy_but_sharing_over_one_is_stopped()
    {
        (uint, int)[] phone = [(Home, 0), (DeviceKinds.Ipv6 | Home, 1), (DeviceKinds.Proxied, 0)];
        var account = new Account(limit: 1);

        Assert.That(account.Run(RefusalSteps, phone), Is.All.Empty);
        Assert.That((account.Devices.CountOf(1), account.Devices.CountRefused(1)), Is.EqualTo((1, 0)));
        Assert.That(account.Run(ToleratedSteps + 4, [.. phone, (DeviceKinds.Ipv6 | Mobile, 0)])[^1], Is.EqualTo([DeviceKinds.Ipv6 | Home]));
    }

    [Test]
    public void A_single_short_request_displaces_nobody()
    {
        var account = new Account(limit: 1) { KeepsConnections = false };
        account.Run(3, (Home, 0));
        account.Run(1, (Home, 0), (Mobile, 0));

        Assert.That(account.Run(5, (Home, 0)), Is.All.Empty);
    }

    [Test]
    public void A_refusal_ends_on_a_server_that_has_lost_the_fleet()
    {
        var presence = new DevicePresence();
        presence.Update([], [(1, Home)], TimeSpan.Zero);
        Assert.That(presence.Update([], [(1, Home)], DevicePresence.Tolerance).Refused, Is.Not.Empty);
        Assert.That(presence.Update([], [(1, Home)], DevicePresence.Tolerance + DevicePresence.RefusalPeriod).Refused, Is.Empty);
    }

    // One user on two servers. A device that leaves does not close its connections.
    private sealed class Account(uint limit)
    {
        private readonly DevicePresence[] _servers = [new(), new()];
        private readonly Dictionary<(uint Device, int Server), (TimeSpan UsedAt, bool IsOpen)> _uses = [];
        private readonly FleetUsers _users = FleetUsers.None.Set(
            new FleetUser
            {
                Name = "anna",
                Number = 1,
                Id = "id",
                Devices = limit,
            }
        );
        private TimeSpan _now;

        public bool KeepsConnections { get; init; } = true;

        public FleetDevices Devices { get; private set; } = FleetDevices.None;

        // Returns which of the active devices are refused after each step.
        public uint[][] Run(int steps, params (uint Device, int Server)[] active) =>
            [.. Enumerable.Range(0, steps).Select(_ => Step(active))];

        private uint[] Step((uint Device, int Server)[] active)
        {
            _now += DevicePresence.Interval;
            Array.ForEach(active, use => _uses[use] = (_now - TimeSpan.FromSeconds(1), KeepsConnections));
            List<uint> refusedNow = [];
            FleetDevices before = Devices;
            foreach ((int server, DevicePresence presence) in _servers.Index())
            {
                DeviceUse[] uses =
                [
                    .. from use in _uses
                    let idle = _now - use.Value.UsedAt
                    where use.Key.Server == server && (use.Value.IsOpen || idle <= DevicePresence.MaxSilence)
                    select new DeviceUse
                    {
                        User = 1,
                        Device = use.Key.Device,
                        IsOpen = use.Value.IsOpen,
                        IdleMs = (long)idle.TotalMilliseconds,
                    },
                ];
                (HashSet<(ulong User, uint Device)> reported, HashSet<(ulong User, uint Device)> refused) = presence.Update(
                    uses,
                    before.Refused,
                    _now
                );
                Devices = Devices.With($"n{server}", [(1, reported.Select(one => one.Device).Order().ToList())]).Judge(_users);
                foreach ((uint, int) use in refused.Select(one => (one.Device, server)).Where(_uses.ContainsKey))
                {
                    _uses[use] = (_uses[use].UsedAt, false);
                }

                refusedNow.AddRange(refused.Select(one => one.Device).Where(device => active.Contains((device, server))));
            }

            return [.. refusedNow];
        }
    }
}
