using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>The command that turns an exit node into an entry server, or back.</summary>
internal static class EntryCommands
{
    public static Transition Set(FleetData fleet, SetEntry set) =>
        !fleet.Nodes.TryGetValue(set.Name, out FleetNode? node) ? Transition.NotFound(fleet, ServerNameError.Explain(fleet, set.Name))
        : node.IsEntry == set.IsEntry ? Transition.Accepted(fleet)
        : WhyNot(fleet, node) is { } refusal ? Transition.Refused(fleet, refusal)
        : Transition.Accepted(
            fleet with
            {
                Nodes = fleet.Nodes.SetItem(node.Name, node with { IsEntry = set.IsEntry, WasAlwaysEntry = false }),
                Mesh = set.IsEntry ? fleet.Mesh.Without(node.RaftId) : fleet.Mesh,
            }
        );

    private static string? WhyNot(FleetData fleet, FleetNode node)
    {
        const string JoinAnother = "Join another server with 'nexaloak servers join-token --entry'.";
        return node.RemovalDueUnixMs != 0 ? $"{node.Name} is being removed from the fleet."
            : node.IsEntry ? null
            : fleet.Membership.Votes(node) || fleet.Membership.Admissions.ContainsKey(node.Name)
                ? $"{node.Name} is a voter or may become one, so it has access to all secrets. {JoinAnother}"
            : fleet.Machines.Of(node.Name) is not null ? $"{node.Name} was provisioned, so the fleet may delete it. {JoinAnother}"
            : node.IsBehindNat ? $"{node.Name} is behind NAT, so users cannot connect to it. {JoinAnother}"
            : fleet.Relays.Entries.Contains(node.Name) ? $"{node.Name} is a relay. Run 'nexaloak servers relays disable {node.Name}' first."
            : fleet.Guests.Values.Any(guest => guest.Gate == node.RaftId)
                ? $"{node.Name} is the gateway of external peers. Move them first: see 'nexaloak mesh guests'."
            : ServerVersion.IsTooOldFor(node, fleet.AgreedKinds) ? $"{node.Name} runs an older version. Upgrade it first."
            : null;
    }
}
