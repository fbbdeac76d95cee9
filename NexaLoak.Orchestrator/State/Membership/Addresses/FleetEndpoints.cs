using System.Net;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>Where a server's fleet port is.</summary>
internal static class FleetEndpoints
{
    private const int DefaultPort = 7401;

    /// <summary>The port that a voter has reported. Other servers use that of the voters.</summary>
    public static int PortOf(FleetData fleet, FleetNode node) =>
        fleet.ReachableVoters.OrderByDescending(voter => voter.Name == node.Name).Select(ReportedBy).FirstOrDefault()?.Port ?? DefaultPort;

    /// <summary>That port at an address.</summary>
    public static IPEndPoint At(FleetData fleet, FleetNode node, string address) => new(IPAddress.Parse(address), PortOf(fleet, node));

    /// <summary>Where the state expects a member's fleet port. The two records differ during a move, and with a private network.</summary>
    public static IEnumerable<IPEndPoint> Recorded(FleetData fleet, FleetNode member) =>
        ((IPEndPoint?[])[At(fleet, member, member.Address), ReportedBy(member)]).OfType<IPEndPoint>();

    /// <summary>The endpoint that a voter has reported, which may be on a private network; <c>null</c> for none.</summary>
    public static IPEndPoint? ReportedBy(FleetNode voter) =>
        IPEndPoint.TryParse(voter.Profile.FleetAddress, out IPEndPoint? endpoint) ? endpoint : null;
}
