using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Edge;

/// <summary>What <c>node edge</c> says on a server that runs no proxy.</summary>
[Parallelizable]
internal sealed class EdgeOperationTests
{
    [TestCase("n1", "not an edge proxy")]
    [TestCase("n2", "still starting")]
    [TestCase("n3", "still starting")]
    public void A_server_that_has_yet_to_learn_or_take_its_role_is_not_called_an_exit(string self, string expected)
    {
        FleetData fleet = new CountingFleet(servers: 2).State;
        fleet = fleet with { Nodes = fleet.Nodes.SetItem("n2", fleet.Nodes["n2"] with { IsEntry = true }) };

        Assert.That(EdgeOperations.ExplainAbsence(fleet, self).Message, Does.Contain(expected));
    }
}
