using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>Where a server looks for the others. The first two of four vote, and the others are behind routers.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class MeshPlanTests
{
    private const string ByIpv4 = "198.51.100.3:1024";
    private const string ByIpv6 = "[2001:db8::3]:7402";

    [TestCase(ByIpv6, ByIpv4, false, ByIpv4, TestName = "One_that_has_no_IPv6_looks_where_a_voter_saw_the_other_by_IPv4")]
    [TestCase(ByIpv4, ByIpv6, true, ByIpv6, TestName = "One_that_tries_IPv6_looks_where_a_voter_saw_the_other_by_IPv6")]
    [TestCase(ByIpv4, "", true, "[2001:db8::33]:7402", TestName = "One_that_tries_IPv6_takes_the_others_own_address_when_no_voter_has_seen_any")]
    [TestCase(ByIpv6, "", false, "-", TestName = "One_that_has_no_IPv6_waits_when_the_other_was_seen_by_IPv6_only")]
    public void Behind_a_router(string seenByFirst, string seenBySecond, bool usesIpv6, string place)
    {
        FleetData fleet = Of(seenByFirst, seenBySecond);
        Assert.That(PlaceOf(fleet, server: 4, other: 3, usesIpv6), Is.EqualTo(place));
        Assert.That(PlaceOf(ForExit(fleet), server: 4, other: 3, usesIpv6), Is.EqualTo(place), "without a vote it knows the same");
    }

    [Test]
    public void Whoever_is_reached_by_all_waits_for_those_behind_routers([Values] bool usesIpv6) => Assert.That(PlaceOf(Of(ByIpv4, ByIpv6), server: 1, other: 3, usesIpv6), Is.EqualTo("-"));

    [TestCase("198.51.100.3:7402", "192.168.1.4", "192.168.1.3:7402", TestName = "One_behind_the_same_router_looks_in_the_network_there")]
    [TestCase("198.51.100.33:7402", "192.168.1.4", ByIpv4, TestName = "One_behind_another_router_learns_no_local_address")]
    [TestCase("", "192.168.1.4", ByIpv4, TestName = "One_that_no_voter_has_seen_learns_no_local_address")]
    [TestCase("198.51.100.3:7402", "", ByIpv4, TestName = "One_that_keeps_its_local_address_to_itself_learns_none")]
    public void With_a_local_address(string ownPlace, string ownAddress, string place)
    {
        FakeLog log = Seeing(ByIpv4);
        See(log, voter: 2, server: 4, ownPlace);
        log.TellLocalAddress(3, "192.168.1.3");
        log.TellLocalAddress(4, "192.168.1.99");
        log.TellLocalAddress(4, ownAddress);
        FleetData known = ForExit(BehindRouters(log));
        var choice = new PlaceChoice(MeshFleet.Site(hasIpv6: true), new ManualTimeProvider());
        Assert.That(PlaceOf(known, server: 4, other: 3, peer => choice.Choose(peer, answersFrom: null)), Is.EqualTo(place));
        Assert.That(known.Mesh.LocalAddresses.Keys, Has.No.Member(3));
    }

    private static FleetData Of(params string[] seen) => BehindRouters(Seeing(seen));

    private static FakeLog Seeing(params string[] seen)
    {
        FakeLog log = MeshFleet.Of(4);
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        log.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = "2001:db8::33" } }, proposer: 3);
        log.Connect((1, 4, 1), (2, 4, 1));
        for (int voter = 1; voter <= seen.Length; voter++)
        {
            See(log, voter, server: 3, seen[voter - 1]);
        }

        return log;
    }

    private static void See(FakeLog log, int voter, int server, string place)
    {
        Command report = MeshFleet.Report(voter, (server, 1));
        report.ReportMesh.Links[0].Endpoint = place;
        Assert.That(log.Send(report, (ulong)voter).Accepted, Is.True);
    }

    private static FleetData BehindRouters(FakeLog log)
    {
        FleetData fleet = log.State.View.Fleet;
        return fleet with { Nodes = fleet.Nodes.SetItems(fleet.Nodes.Values.Where(node => node.RaftId > 2).Select(node => KeyValuePair.Create(node.Name, node with { IsBehindNat = true, Address = PrivateAddress.Of(node.RaftId) }))) };
    }

    private static FleetData ForExit(FleetData fleet) => FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(0, Extract.For(fleet, "n4")))).Fleet;

    private static string PlaceOf(FleetData fleet, ulong server, ulong other, bool usesIpv6) => PlaceOf(fleet, server, other, _ => usesIpv6 ? PlaceKind.Ipv6 : PlaceKind.Ipv4);

    private static string PlaceOf(FleetData fleet, ulong server, ulong other, Func<MeshPeer, PlaceKind> tried) =>
        MeshPlan.Of(fleet, server, "key", MeshFleet.Site(hasIpv6: true), [], tried).Split('\n').Single(line => line.StartsWith($"peer {other} ", StringComparison.Ordinal)).Split(' ')[4];
}
