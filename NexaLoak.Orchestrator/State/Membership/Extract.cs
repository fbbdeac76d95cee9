using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>
/// An exit node's own part of the state. Exit nodes stand in hostile places, and an attacker who takes one must find nothing about the
/// others but the addresses that it has to watch, and those that it has links to.
/// </summary>
internal static class Extract
{
    /// <summary>The part of a registered server: a pure function.</summary>
    public static FleetData For(FleetData fleet, string name)
    {
        FleetNode self = fleet.Nodes[name];
        FleetNode[] watched = [.. Watchers.TargetsOf(fleet, name).Where(node => node != self)];
        string[] probedIpv6 = [.. Ipv6Probes.TargetsOf(fleet, name).Select(node => node.Name)];
        FleetData own = new()
        {
            Nodes = FleetData.Empty.Nodes.Add(name, self).AddRange(
                watched.Select(node => Watched(node, probedIpv6.Contains(node.Name)))
                    .Concat(Forwarding(fleet, self).ExceptBy(watched.Select(node => node.Name), node => node.Name))
                    .Select(node => KeyValuePair.Create(node.Name, node))),
            Reports = FleetData.Empty.Reports.AddRange(fleet.Reports.Where(report => report.Key.Observer == name)),
            Published = FleetData.Empty.Published.AddRange(fleet.Published.Where(published => published.Key == self.Address)),
            AgreedKinds = fleet.AgreedKinds,

            // Its zone has the record of the voters.
            Names = FleetVersion.IsActive(fleet, 7) ? FleetNames.None with { Primary = fleet.Names.Primary } : FleetNames.None,
            Services = FleetData.Empty.Services
                .AddRange(fleet.Services.Where(service => service.Key == name))
                .AddRange(watched.Where(node => fleet.Services.GetValueOrDefault(node.Name) is { Answers: true })
                    .Select(node => KeyValuePair.Create(node.Name, ServiceVerdict.None with { Answers = true }))),
            Checks = FleetData.Empty.Checks.AddRange(fleet.Checks.Where(server => server.Key == name)),
            DocumentUses = FleetData.Empty.DocumentUses.AddRange(fleet.DocumentUses.Where(use => use.Key == name)),
            Rollout = fleet.Rollout?.For(name),
            Ipv6 = FleetData.Empty.Ipv6.AddRange(fleet.Ipv6.IntersectBy(probedIpv6.Append(name), server => server.Key)),
            Ipv6Reports = FleetData.Empty.Ipv6Reports.AddRange(fleet.Ipv6Reports.Where(report => report.Key.Observer == name)),
            ClockSkews = FleetData.Empty.ClockSkews.AddRange(fleet.ClockSkews.Where(skew => skew.Key == name)),
            Bans = FleetBans.None with { Bans = OwnBan(fleet.Bans, self), Spares = VisibleSpares(fleet, self) },
            Membership = FleetMembership.None with { Revocations = fleet.Membership.Revocations },
        };
        return self.IsEntry ? own : own with
        {
            Vpn = fleet.Vpn,
            Containment = Disclosure.ToExitNode(fleet),
            RealityKeys = fleet.RealityKeys.For(name),
            VpnRollout = fleet.VpnRollout.For(name, watched.Select(node => node.Name)),
            RestartDrains = fleet.RestartDrains.Intersect([name]),
            Paths = FleetData.Empty.Paths.AddRange(fleet.Paths.Where(server => server.Key == name)),
            Machines = Rented(fleet.Machines.Of(name)),
            Users = fleet.Users.Nameless,
            Devices = fleet.Devices.OnlyRefused,
            HardwareIdMode = fleet.HardwareIdMode,
            Traffic = fleet.Traffic.OnlyMark(name),
            Engine = fleet.Engine.For(name),
            Relays = RelayWatch.ToExitNode(fleet, name),
            Bans = PageAccess(fleet.Bans) with { Bans = own.Bans.Bans, Spares = own.Bans.Spares, Uses = Stalls.ToExitNode(fleet, name) },
            Mesh = FleetMesh.Extract(fleet, self.RaftId),
            Guests = FleetGuests.Extract(fleet.Guests, self.RaftId),
        };
    }

    // An entry server learns the exits, also banned ones: its own network may still reach them, and HAProxy tests that. An exit learns
    // the entry servers, whose addresses are not those of users. Without a port it does not probe them.
    private static IEnumerable<FleetNode> Forwarding(FleetData fleet, FleetNode self) => self.IsEntry
        ? Disclosure.ToAnyone(fleet).Nodes.Values
            .Where(node => fleet.Server(node).TakesForwardedUsers)
            .Select(node => Target(node) with { Health = NodeHealth.Healthy })
        : fleet.Nodes.Values.Where(node => node.IsEntry).Select(node => Target(node) with { ServicePort = 0 });

    // The public keys that verify probe agents, and nothing of where the agents are.
    private static FleetBans PageAccess(FleetBans bans) => FleetBans.None with
    {
        Page = bans.Page,
        Probes = FleetBans.None.Probes.AddRange(
            bans.Probes.Select(probe => KeyValuePair.Create(probe.Key, probe.Value with { Network = "", Country = "" }))),
    };

    // Its own ban, without the networks of the users and observers.
    private static ImmutableSortedDictionary<string, Ban> OwnBan(FleetBans bans, FleetNode self) => bans.Of(self) is { } ban
        ? FleetBans.None.Bans.Add(
            self.Name,
            new Ban { Address = ban.Address, State = ban.State, Class = ban.Class, Diagnosed = ban.Diagnosed, SinceUnixMs = ban.SinceUnixMs })
        : FleetBans.None.Bans;

    // Its own, at which it answers the tests. An exit also learns where an entry server that has moved still connects from.
    private static ImmutableSortedDictionary<string, SpareAddress> VisibleSpares(FleetData fleet, FleetNode self) =>
        FleetBans.None.Spares.AddRange(fleet.Bans.Spares.Where(spare => spare.Value.Server == self.Name
            || (!self.IsEntry && spare.Value.State == SpareState.InUse && fleet.Nodes[spare.Value.Server].IsEntry)));

    // The address that it is to take, and nothing of who rents it out and why.
    private static FleetMachines Rented(Machine? machine) => machine is not { NextAddress.Length: > 0 } ? FleetMachines.None : FleetMachines.None.With(new Machine
    {
        Id = "",
        Name = machine.Name,
        Cloud = "",
        Region = "",
        Stages = [new StageTime(machine.Stage, 0)],
        NextAddress = machine.NextAddress,
    });

    // The public key of a server whose IPv6 address this one has to verify.
    private static FleetNode Watched(FleetNode node, bool probesIpv6) => node.MustProveIpv6 && probesIpv6
        ? Target(node) with { MustProveIpv6 = true, Profile = ServerProfile.None with { Key = node.Profile.Key } }
        : Target(node);

    // Where its service is and whether the leader misses it, and nothing else.
    private static FleetNode Target(FleetNode node) => new()
    {
        Name = node.Name,
        RaftId = node.RaftId,
        Address = node.Address,
        ServicePort = node.ServicePort,
        IsEntry = node.IsEntry,
        ApiAddress = "",
        RegisteredUnixMs = 0,
        Control = node.Control == ControlState.Unreachable ? node.Control : ControlState.Unknown,
    };
}
