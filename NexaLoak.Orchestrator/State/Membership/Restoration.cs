using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>What becomes of a state that is brought back: a pure function.</summary>
internal static class Restoration
{
    /// <summary>
    /// The state without those who voted, whose certificates are locked out: one new server votes in their place. All others have to be confirmed, because one that was removed
    /// since the backup is back on the list. For the same reason no token for the API is good any more.
    /// </summary>
    /// <param name="fleet">The state of the backup.</param>
    /// <param name="voter">Raft id of the new server.</param>
    /// <param name="nowUnixMs">When it is restored.</param>
    public static FleetData Of(FleetData fleet, ulong voter, long nowUnixMs)
    {
        FleetNode[] lost = [.. fleet.Nodes.Values.Where(fleet.Membership.Votes)];
        var origin = new CommandOrigin(voter, 1, nowUnixMs);
        FleetData alone = fleet with { Membership = fleet.Membership with { Voters = [voter], Offers = FleetMembership.None.Offers }, Rollout = null, Access = fleet.Access with { Tokens = FleetAccess.None.Tokens } };
        FleetData left = lost.Aggregate(VpnRevisions.BeforeRestore(alone), (state, node) => LeaveCommands.Forget(
            state with { Nodes = state.Nodes.SetItem(node.Name, node with { RemovalDueUnixMs = 1 }) }, new ForgetNode { Name = node.Name }, origin).Fleet);
        left = lost.Aggregate(left, (state, node) => Leaks.NoteDeparture(state, LeaveCommands.Access(fleet, node, nowUnixMs)));
        return SkipLostNumbers(left, nowUnixMs) with
        {
            // A promotion in progress would give the new state key to a server that is not confirmed yet.
            Nodes = left.Nodes.SetItems(left.Nodes.Select(node => KeyValuePair.Create(node.Key, node.Value with { SummonedUnixMs = 0 }))),
            Machines = DeletionRules.AfterRestore(left),

            Membership = left.Membership with
            {
                Standby = 0,
                HighestId = Math.Max(left.Membership.HighestId, voter),
                Unconfirmed = FleetMembership.None.Unconfirmed.Union(left.Nodes.Keys),
            },
        };
    }

    /// <summary>Keeps a state that has lost changes from reusing the numbers of their users and webhook events.</summary>
    public static FleetData SkipLostNumbers(FleetData fleet, long nowUnixMs) => WebhookCommands.AfterRestore(fleet, nowUnixMs) with
    {
        // Servers still report traffic by the numbers of lost users. The time also exceeds the numbers that were given after an earlier
        // restore of the same backup.
        Users = fleet.Users with { NumbersGiven = Math.Max(fleet.Users.NumbersGiven, (ulong)nowUnixMs) },
    };
}
