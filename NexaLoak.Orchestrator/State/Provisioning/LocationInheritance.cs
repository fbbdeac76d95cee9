using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>Decides whether a replacement keeps the title and country of the server that it replaces. Command handlers use this.</summary>
internal static class LocationInheritance
{
    /// <summary>What a replacement in the given region would keep.</summary>
    public static AssignedLocation From(FleetData fleet, FleetNode? replaced, string cloud, string region) =>
        FleetVersion.IsActive(fleet, 6) && replaced is not null && IsAt(fleet, replaced, cloud, region)
            ? replaced.Assigned
            : AssignedLocation.None;

    /// <summary>What a server gets as it joins. If the replaced server has left, the values at the time of the order count.</summary>
    public static AssignedLocation For(FleetData fleet, FleetNode joining) =>
        fleet.Machines.Of(joining.Name) is not { } machine || machine.Address != joining.Address ? AssignedLocation.None
        : MachineMembers.ReplacedBy(fleet, machine) is { } replaced ? From(fleet, replaced, machine.Cloud, machine.Region)
        : machine.Inherited;

    // Of a server that the operator added, the fleet knows only the country.
    private static bool IsAt(FleetData fleet, FleetNode node, string cloud, string region) =>
        fleet.Machines.Of(node.Name) is { } machine && machine.Address == node.Address
            ? (machine.Cloud, machine.Region) == (cloud, region) || CountryCodes.IsSameCity(machine.Region, region)
            : CountryCodes.IsSameCountry(node.Profile.Country, region);
}
