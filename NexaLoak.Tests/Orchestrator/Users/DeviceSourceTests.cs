using System.Net;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>How many devices a user's source addresses are.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class DeviceSourceTests
{
    [TestCase("198.51.100.7 198.51.100.200", 1)]
    [TestCase("2001:db8:1:2::7 2001:db8:1:2:ffff::1", 1)]
    [TestCase("198.51.100.7 2001:db8:1:2::7", 1)]
    [TestCase("198.51.100.7 162.158.1.1 172.70.9.9 2606:4700::1 127.0.0.1 server", 1)]
    [TestCase("server", 1)]
    [TestCase("198.51.100.7 192.0.2.7", 2)]
    [TestCase("198.51.100.7 2001:db8:1:2::7 2001:db8:1:3::7", 2)]
    public void Only_networks_of_one_family_count_separately(string addresses, int count)
    {
        using var fleet = new FuzzFleet();

        FleetDevices devices = FleetDevices.None.With("n1", [(1, Keys(addresses, fleet.State.View.Fleet))]);

        Assert.That(devices.CountOf(1), Is.EqualTo(count));
    }

    [Test]
    public void During_an_upgrade_the_keys_are_those_that_earlier_versions_accept()
    {
        using var fleet = new FuzzFleet();

        uint[] keys = Keys("198.51.100.7 2001:db8::7 server", fleet.State.View.Fleet with { AgreedKinds = [] });

        Assert.That(keys, Has.Length.EqualTo(2).And.All.AtMost(ushort.MaxValue));
    }

    private static uint[] Keys(string addresses, FleetData fleet)
    {
        IEnumerable<DeviceUse> uses =
            from address in addresses.Replace("server", fleet.Nodes["n5"].Address, StringComparison.Ordinal).Split(' ')
            select new DeviceUse
            {
                User = 1,
                Device = DeviceKey.Of(1, IPAddress.Parse(address)),
                Address = address,
            };
        return [.. DeviceSources.Classify(uses, fleet).Select(use => use.Device)];
    }
}
