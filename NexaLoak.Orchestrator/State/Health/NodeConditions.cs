using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Sums up what is known about a node.</summary>
internal static class NodeConditions
{
    /// <summary>The condition of a registered node.</summary>
    public static NodeCondition Of(FleetData fleet, FleetNode node)
    {
        if (node.Health == NodeHealth.Crashed)
        {
            return NodeCondition.Crashed;
        }

        if (node.Control == ControlState.Unreachable)
        {
            return NodeCondition.ControlUnreachable;
        }

        if (IsServiceDown(fleet, node))
        {
            return NodeCondition.ServiceDown;
        }

        if (fleet.Bans.IsStanding(node))
        {
            return NodeCondition.Banned;
        }

        return node.Health == NodeHealth.Healthy ? NodeCondition.Healthy : NodeCondition.Unknown;
    }

    /// <summary>Whether a node is known to serve its users, and is to go on with it: only then its address is brought into the domain.</summary>
    public static bool Serves(FleetData fleet, FleetNode node) => IsWell(fleet, node) && !fleet.Bans.IsStanding(node);

    /// <summary>Whether new users may be sent to a node: it serves, and does not drain for a restart of its engine.</summary>
    public static bool TakesNewUsers(FleetData fleet, FleetNode node) => Serves(fleet, node) && !fleet.IsDrainedForRestart(node.Name);

    /// <summary>Whether users can connect to a node: it serves them, or forwards them as an entry server.</summary>
    public static bool AcceptsUsers(FleetData fleet, FleetNode node) => IsUp(fleet, node) && !fleet.Bans.IsStanding(node);

    /// <summary>Whether a node would serve its users if no censor kept them from its address. An entry server never does.</summary>
    public static bool IsWell(FleetData fleet, FleetNode node) => !node.IsEntry && IsUp(fleet, node);

    /// <summary>
    /// Why a node's address is to leave the domain; unspecified when it is not. Between the two lies a node that does not serve by the newest reports, on which
    /// the leader has not judged yet: it keeps what it has.
    /// </summary>
    public static UnassignReason WhyOut(FleetData fleet, FleetNode node) => node.DrainedUnixMs != 0 ? UnassignReason.Drained
        : node.Health == NodeHealth.Crashed ? UnassignReason.Crashed
        : IsJudgedDown(fleet, node) ? UnassignReason.ServiceDown
        : fleet.Bans.IsStanding(node) ? UnassignReason.Banned
        : fleet.IsDrainedForRestart(node.Name) ? UnassignReason.Drained
        : UnassignReason.Unspecified;

    // One that was rented has to pass a test first.
    private static bool IsUp(FleetData fleet, FleetNode node) =>
        node is { Health: NodeHealth.Healthy, DrainedUnixMs: 0 } && !IsServiceDown(fleet, node) && !fleet.Machines.IsTested(node.Name);

    private static bool IsServiceDown(FleetData fleet, FleetNode node) =>
        IsJudgedDown(fleet, node) || ServiceElectorate.IsDown(fleet, node.Name);

    private static bool IsJudgedDown(FleetData fleet, FleetNode node) => fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true };
}
