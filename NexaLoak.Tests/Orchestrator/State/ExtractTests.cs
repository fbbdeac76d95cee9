using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>What a server gets to know that does not vote.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ExtractTests
{
    /// <summary>Whatever befalls the others, an extract without it is the same byte for byte: nothing of it can have got in.</summary>
    [Test]
    public void An_extract_says_nothing_of_what_is_not_the_servers_business() => Prop.ForAll(
        CommandGenerator.Entries,
        entries =>
        {
            var state = new FleetState();
            state.Send(FleetBuilder.Agree());
            foreach ((ulong _, byte[] payload) in entries)
            {
                state.Apply(new Raft.Core.Log.Entry(1, state.View.AppliedIndex + 1, Raft.Core.Log.EntryType.Command, payload));
            }

            FleetData fleet = state.View.Fleet;
            return fleet.Nodes.Keys.All(name => Bytes(fleet, name).AsSpan().SequenceEqual(Bytes(Elsewhere(fleet, name), name)));
        }).Check(Config.QuickThrowOnFailure.WithMaxTest(SeedCount.Of(200)).WithEndSize(120));

    [Test]
    public void Of_250_servers_one_knows_a_handful()
    {
        FleetData fleet = LargeFleet.Of(250);
        foreach (string name in fleet.Nodes.Keys.Where(name => !fleet.Membership.Votes(fleet.Nodes[name])))
        {
            Assert.That(Extract.For(fleet, name).Nodes, Has.Count.LessThanOrEqualTo(7), name);
        }
    }

    // The same fleet with everything changed that the server has nothing to do with.
    private static FleetData Elsewhere(FleetData fleet, string name) => fleet with
    {
        Nodes = fleet.Nodes.SetItems(fleet.Nodes.Where(node => node.Key != name).Select(node => KeyValuePair.Create(
            node.Key, node.Value with { ApiAddress = "other", RegisteredUnixMs = 1, RaftAddress = "x", Profile = node.Value.Profile with { Country = "xx", SealKey = ByteString.CopyFromUtf8("x") } }))),
        Reports = fleet.Reports.RemoveRange(fleet.Reports.Keys.Where(key => key.Observer != name)),
        Published = fleet.Published.RemoveRange(fleet.Published.Keys.Where(address => address != fleet.Nodes[name].Address)),
        Operations = FleetData.Empty.Operations,
        Incidents = FleetData.Empty.Incidents,
        Domain = FleetData.Empty.Domain,
        Names = FleetData.Empty.Names with { Primary = fleet.Names.Primary },
        Secrets = FleetData.Empty.Secrets,
        Access = FleetAccess.None,
        Alerts = FleetAlerts.None,
        Pools = FleetPools.None,
        Announcements = FleetAnnouncements.None,
        Speeds = FleetData.Empty.Speeds,
        Relays = fleet.Relays.Of(name) with { Made = 7 },
        Mesh = OthersMesh(fleet.Mesh, fleet.Nodes[name].RaftId),
        Vitals = FleetData.Empty.Vitals,
        ClockSkews = fleet.ClockSkews.RemoveRange(fleet.ClockSkews.Keys.Where(node => node != name)),

        // Whoever has links to all has to know where they are.
        Ipv6 = fleet.Mesh.IsOn ? fleet.Ipv6 : fleet.Ipv6.RemoveRange(fleet.Ipv6.Keys.Where(node => node != name)
            .Except(Ipv6Probes.TargetsOf(fleet, name).Select(node => node.Name))),
        Ipv6Reports = fleet.Ipv6Reports.RemoveRange(fleet.Ipv6Reports.Keys.Where(key => key.Observer != name)),
        Guests = fleet.Guests.SetItems(fleet.Guests.Values.Select(guest => KeyValuePair.Create(guest.Id, guest.Gate == fleet.Nodes[name].RaftId
            ? guest with { Name = "other", AddedUnixMs = 1 }
            : new Guest { Id = guest.Id, Gate = guest.Gate, Name = "other", AddedUnixMs = 1, Key = ByteString.CopyFromUtf8("x"), SharedKey = ByteString.CopyFromUtf8("x") }))),
        Machines = FleetMachines.None with
        {
            Machines = fleet.Machines.Machines.RemoveRange(fleet.Machines.Machines.Values.Where(machine => machine.Name != name).Select(machine => machine.Id)),
        },
        Users = fleet.Users with
        {
            Users = fleet.Users.Users.SetItems(fleet.Users.Users.Values.Select(user => KeyValuePair.Create(user.Name, user with { Note = "other", AddedUnixMs = 1, ResetDays = 1 }))),
        },
        Engine = FleetEngine.None with
        {
            Name = fleet.Engine.On(name),
            Offers = fleet.Engine.Offers.RemoveRange(fleet.Engine.Offers.Keys.Where(node => node != name)),
            Stocks = fleet.Engine.Stocks.RemoveRange(fleet.Engine.Stocks.Keys.Where(node => node != name)),

            // Every server downloads the fleet's engine.
            Builds = fleet.Engine.Builds,
            Requested = fleet.Engine.Requested,
        },
        Traffic = fleet.Traffic.OnlyMark(name),
        Devices = FleetDevices.None with { Refused = fleet.Devices.Refused },
        Bans = FleetBans.None with
        {
            Page = fleet.Bans.Page,
            Spares = fleet.Bans.WithoutSpares(spare =>
                spare.Server != name && !(spare.State == SpareState.InUse && fleet.Nodes[spare.Server].IsEntry)).Spares,
            Bans = FleetBans.None.Bans.AddRange(fleet.Bans.Bans.Where(ban => ban.Key == name).Select(ban =>
                KeyValuePair.Create(name, ban.Value with { Networks = ["other"], Evidence = "other", HeldBecause = "other" }))),
            Probes = fleet.Bans.Probes.SetItems(
                fleet.Bans.Probes.Select(probe => KeyValuePair.Create(probe.Key, probe.Value with { Network = "other", Country = "XX" }))),
        },
        DocumentUses = fleet.DocumentUses.RemoveRange(fleet.DocumentUses.Keys.Where(node => node != name)),
        Membership = fleet.Membership with { Offers = FleetMembership.None.Offers, Admissions = FleetMembership.None.Admissions, Seizures = FleetMembership.None.Seizures },
    };

    // Who else reaches whom and how fast, what that costs, and the others' ways.
    private static FleetMesh OthersMesh(FleetMesh mesh, ulong raftId) => !mesh.IsOn ? FleetMesh.None : mesh with
    {
        Costs = FleetMesh.None.Costs,
        Latencies = FleetMesh.None.Latencies,
        Members = mesh.Members.SetItems(mesh.Members.Where(member => member.Key != raftId).Select(member => KeyValuePair.Create(member.Key, MeshMember.Unknown with { Key = member.Value.Key, Trouble = "other" }))),
        Ways = mesh.Ways with { Detours = [.. mesh.Ways.Detours.Where(detour => detour.From == raftId)] },
    };

    private static byte[] Bytes(FleetData fleet, string name) => FleetSnapshotCodec.Encode(new FleetView(0, Extract.For(fleet, name))).ToByteArray();
}
