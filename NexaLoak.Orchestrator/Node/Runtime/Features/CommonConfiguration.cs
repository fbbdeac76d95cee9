using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What the configuration of another server is written from.</summary>
/// <param name="shared">The parts that are alike on all servers, without <c>members</c>.</param>
/// <param name="raft">Knows where the servers that vote are reached.</param>
internal sealed class CommonConfiguration(JsonObject shared, IRaft raft)
{
    /// <summary>The common parts, and the servers that vote as <c>members</c>.</summary>
    public JsonObject For(FleetData fleet)
    {
        var configuration = (JsonObject)shared.DeepClone();
        configuration["members"] = new JsonArray([.. fleet.Nodes.Values.Where(fleet.Membership.Votes).Select(Member)]);
        return configuration;
    }

    private JsonObject Member(FleetNode node)
    {
        var member = new JsonObject { ["name"] = node.Name, ["id"] = node.RaftId, ["raft"] = RaftPlace.Of(node, raft.Status.Configuration) };
        if (node.Profile.FleetAddress.Length > 0)
        {
            member["fleet"] = node.Profile.FleetAddress;
        }

        return member;
    }
}
