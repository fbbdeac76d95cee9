using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Names the locations whose servers have all failed. An app never leaves a chosen location by itself.</summary>
internal sealed class DeadLocations : IStatusSource
{
    /// <summary>What their users must do; <c>null</c> if there is none, or if no other location works either.</summary>
    public static Message? Describe(FleetData fleet)
    {
        Message[] dead =
        [
            .. from node in fleet.Nodes.Values
            where !fleet.Server(node).IsNew && !fleet.Machines.IsTested(node.Name)
            group node by Locations.Of(node, fleet.Server(node).Role == ServerRole.Entry) into location
            where location.All(node => HasFailed(fleet, node))
            select (Message)location.Key,
        ];

        // With leak containment, a profile drops such a location.
        return dead.Length == 0 || fleet.Containment.IsOn || !fleet.Nodes.Values.Any(node => fleet.Server(node).Serves)
            ? null
            : Message.Of(
                "location_down",
                $"No server works in {Message.Join(", ", dead):locations}. Users who have chosen it in their app must choose 'auto'."
            );
    }

    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own)
    {
        if (Describe(fleet) is { } problem)
        {
            Message remedy = Message.Of(
                "same_location",
                $"To move them at their next update, remove the failed servers, or give another that location's title and country."
            );
            yield return new Advice("location", Message.Join(" ", problem, remedy));
        }
    }

    private static bool HasFailed(FleetData fleet, FleetNode node) =>
        fleet.Server(node).OutOfServiceReason is UnassignReason.Crashed or UnassignReason.ServiceDown or UnassignReason.Banned;
}
