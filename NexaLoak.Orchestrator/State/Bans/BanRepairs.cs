using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>How far the fleet is with new addresses for banned servers: pure functions.</summary>
internal static class BanRepairs
{
    /// <summary>When a server began to serve at its current address.</summary>
    public static long AddressSince(FleetData fleet, FleetNode node) => fleet.Machines.Of(node.Name)?.StageUnixMs ?? node.RegisteredUnixMs;

    /// <summary>Whether a server is getting another address or a successor, has a successor, or may be ordered one.</summary>
    public static bool IsCovered(FleetData fleet, FleetNode node, long nowUnixMs) =>
        ReplacedServers.HasSuccessor(fleet, node)
        || fleet.Machines.IsTested(node.Name)
        || fleet.Machines.Machines.Values.Any(machine => machine.IsComing && machine.Replaces == node.Name)
        || MachineGates.WhyNotOrder(fleet, new OrderMachine { Replaces = node.Name }, nowUnixMs) is null;

    /// <summary>Whether a new address for any server but this one is due or being tested.</summary>
    public static bool IsUnderWay(FleetData fleet, FleetNode except) =>
        fleet.Machines.Machines.Values.Any(machine =>
            machine.Name != except.Name && !machine.IsTest && (machine.Stage < MachineStage.Serving || machine.Stage == MachineStage.Moving)
        )
        || fleet.Nodes.Values.Any(node =>
            node != except
            && node.Name != fleet.Containment.QuarantineServer
            && fleet.Server(node).Works
            && fleet.Bans.Of(node) is { State: BanState.Standing } ban
            && Remedy.For(ban.Cause).Replaces
            && !ReplacedServers.HasSuccessor(fleet, node)
        );

    /// <summary>Forgets that an address was blocked, and its range if that was the cause.</summary>
    public static FleetData Forget(FleetData fleet, Ban lifted)
    {
        // The record of an extra address is what lets the fleet release it.
        IEnumerable<string> free = fleet.Machines.Burned.Keys.Where(address =>
            address == lifted.Address
            || (
                lifted.Cause == BlockCause.Range
                && Diagnosis.ShareSite(address, lifted.Address)
                && fleet.NodeByAddress(address) is null
                && !fleet.Machines.Costs.Addresses.ContainsKey(address)
            )
        );
        return fleet with { Machines = fleet.Machines with { Burned = fleet.Machines.Burned.RemoveRange(free) } };
    }
}
