using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>What the fleet keeps of the addresses that servers have behind their routers.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LocalAddressTests
{
    [TestCase("192.168.1.3", true)]
    [TestCase("10.0.0.3", true)]
    [TestCase("172.31.0.3", true)]
    [TestCase("100.64.0.3", true)]
    [TestCase("172.32.0.3", false)]
    [TestCase("203.0.113.7", false)]
    [TestCase("127.0.0.1", false)]
    [TestCase("10.77.0.3", false)]
    [TestCase("10.78.0.3", false)]
    [TestCase("192.168.1", false)]
    [TestCase("192.168.1.3\nway 1 2", false)]
    public void It_takes_only_what_a_router_gives(string address, bool isTaken)
    {
        FakeLog log = MeshFleet.Of(2);
        log.Tell(2);
        Assert.That(log.TellLocalAddress(2, address).Accepted, Is.EqualTo(isTaken));
    }

    [Test]
    public void It_outlives_reports_and_snapshots_but_neither_the_server_nor_the_mesh()
    {
        FakeLog log = MeshFleet.Of(2);
        log.Tell(2);
        log.TellLocalAddress(2, "192.168.1.3");
        log.Tell(2, (1, 5));
        FleetMesh mesh = FleetMesh.From(log.State.View.Fleet.Mesh.ToRecord());
        Assert.That(mesh.LocalAddresses[2], Is.EqualTo("192.168.1.3"));
        Assert.That(mesh.Without(2).LocalAddresses, Is.Empty);

        log.Switch(isOn: false);
        Assert.That(log.TellLocalAddress(2, "192.168.1.3").Accepted, Is.False);
        Assert.That(log.State.View.Fleet.Mesh.LocalAddresses, Is.Empty);
    }
}
