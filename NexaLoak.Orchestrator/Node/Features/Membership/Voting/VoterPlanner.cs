using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>
/// Decides who votes: a pure function. One change at a time; a voter that is lost or leaves is replaced by an admitted server that has been well for a while. Nobody loses
/// his vote just because there are many.
/// </summary>
internal static class VoterPlanner
{
    private const int Few = 3;
    private const int Many = 5;

    // With a spare for each of two losses at a time.
    private const int EnoughForMany = 7;

    /// <summary>The next change; <c>null</c> when all is as it should be, or nothing can be done.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="voters">Raft ids of the voters and the standby.</param>
    /// <param name="silentFor">Tells how long the leader has not heard a server.</param>
    /// <param name="nowUnixMs">The leader's clock.</param>
    /// <param name="options">The times that matter.</param>
    public static VoterChange? Next(
        FleetData fleet, ImmutableSortedSet<ulong> voters, Func<FleetNode, TimeSpan> silentFor, long nowUnixMs, VotingOptions options)
    {
        FleetNode[] voting = [.. fleet.Nodes.Values.Where(node => voters.Contains(node.RaftId))];
        // Of several that leave, only the leader keeps the state key. It goes last, because the others would hand the leadership back.
        FleetNode? leaving = voting.Where(node => Removals.IsDue(fleet, node, nowUnixMs)).MinBy(node => KeyHolders.CanRead(fleet, node));
        FleetNode? lost = voting.Where(node => silentFor(node) >= options.ReplaceAfter).MaxBy(silentFor);
        FleetNode? goes = leaving ?? lost;
        FleetNode[] spares = [.. fleet.Nodes.Values.Where(node => !voters.Contains(node.RaftId) && IsSpare(fleet, node, nowUnixMs, options))];
        FleetNode? comes = spares.MinBy(node => (voting.Count(other => other != goes && node.Profile.IsNeighbourOf(other.Profile)), node.HealthSinceUnixMs));
        // A standby is part of no quorum, so it can always go. It must be there to get a vote, which every other change gives it.
        if (Array.Find(voting, node => fleet.Server(node).IsStandby) is { } standby)
        {
            if (standby == leaving || (standby == lost && comes is not null))
            {
                return new VoterChange(Comes: null, standby);
            }

            if (!fleet.Server(standby).IsConnected)
            {
                return null;
            }
        }

        if (goes is null)
        {
            return voters.Count < Wanted(voters.Count + spares.Length) && comes is not null ? new VoterChange(comes, null) : null;
        }

        // The only voter is the leader, and must hand over to another voter before it can leave.
        if (voters.Count == 1)
        {
            return comes is null ? null : new VoterChange(comes, null);
        }

        // Without a spare a lost voter keeps its vote: the fewer vote, the fewer losses the fleet outlives, and this one may come back.
        if (comes is null && leaving is null)
        {
            return null;
        }

        // Both the voters of before and those of after have to decide, so most of either have to be there.
        int heard = voting.Count(node => silentFor(node) < options.ReplaceAfter);
        int coming = comes is null ? 0 : 1;
        int after = voting.Count(node => node != goes && silentFor(node) < options.ReplaceAfter) + coming;
        int members = voters.Count - 1 + coming;
        int votes = members == 2 && Standbys.AreActive(fleet) ? 1 : members;
        return heard > voters.Count / 2 && after > votes / 2 ? new VoterChange(comes, goes) : null;
    }

    private static int Wanted(int able) => able < EnoughForMany ? Math.Min(able, Few) : Many;

    private static bool IsSpare(FleetData fleet, FleetNode node, long nowUnixMs, VotingOptions options) =>
        Spares.IsEligible(fleet, node)
        && !fleet.Membership.Unconfirmed.Contains(node.Name)
        && !node.Profile.SealKey.IsEmpty
        && fleet.Server(node) is { CanVote: true, IsStable: true }
        && nowUnixMs - Math.Max(node.HealthSinceUnixMs, node.ControlSinceUnixMs) >= options.ProvenAfter.TotalMilliseconds;
}
