using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Mesh.Routing;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>All links of the mesh as they count for its ways, in microseconds: who reaches whom how fast, and what each server on the way costs. Immutable.</summary>
internal sealed class LinkTable
{
    private readonly ulong[] _members;
    private readonly uint[] _costs;
    private readonly long[,] _latencies;
    private readonly ImmutableSortedDictionary<(ulong From, ulong To), uint> _given;

    private LinkTable(ulong[] members, uint[] costs, long[,] latencies, ImmutableSortedDictionary<(ulong From, ulong To), uint> given) => (_members, _costs, _latencies, _given) = (members, costs, latencies, given);

    /// <summary>The links that the servers tell of, and what an operator says of them.</summary>
    public static LinkTable Of(FleetData fleet)
    {
        ulong[] members = [.. fleet.Mesh.Members.Keys];
        Dictionary<ulong, string> names = fleet.Nodes.Values.ToDictionary(node => node.RaftId, node => node.Name);
        names[0] = LinkCosts.Everyone;
        Dictionary<(string, string), long> given = fleet.Mesh.Latencies.ToDictionary(link => (names[link.Key.From], names[link.Key.To]), link => (long)link.Value);
        Dictionary<ulong, long>[] told = [.. fleet.Mesh.Members.Values.Select(member => member.Links.ToDictionary(link => link.To, link => (long)link.LatencyUs))];
        long[,] latencies = new long[members.Length, members.Length];
        for (int one = 0; one < members.Length; one++)
        {
            for (int other = 0; other < one; other++)
            {
                long measured = LinkCosts.Symmetric(
                    told[one].GetValueOrDefault(members[other], ShortestWays.Unreachable), told[other].GetValueOrDefault(members[one], ShortestWays.Unreachable));

                // What somebody says of a link does not bring a dead one to life.
                latencies[one, other] = latencies[other, one] = measured >= ShortestWays.Unreachable || given.Count == 0 ? measured
                    : LinkCosts.Manual(given, names[members[one]], names[members[other]]) ?? measured;
            }
        }

        return new LinkTable(members, [.. members.Select(fleet.Mesh.CostOf)], latencies, fleet.Mesh.Latencies);
    }

    /// <summary>Whether so much has changed since an earlier table that the ways are worth another look.</summary>
    public bool IsWorthALook(LinkTable before, RecalculationRule rule, TimeSpan sinceLast)
    {
        // What an operator says counts at once, and is no jitter.
        if (!ReferenceEquals(_given, before._given) || !_members.AsSpan().SequenceEqual(before._members) || !_costs.AsSpan().SequenceEqual(before._costs))
        {
            return true;
        }

        for (int one = 0; one < _members.Length; one++)
        {
            for (int other = 0; other < one; other++)
            {
                if (rule.IsDue(before._latencies[one, other], _latencies[one, other], sinceLast))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Finds the detours that are better than the straight way, or the only way.</summary>
    /// <param name="before">The ways so far. Those between servers that don't reach each other at all stay: a node that has ended answers nobody, and its server's network may well go on.</param>
    public IReadOnlyList<Detour> FindDetours(MeshWays before)
    {
        long[,] costs = new long[_members.Length, _members.Length];
        for (int from = 0; from < _members.Length; from++)
        {
            for (int to = 0; to < _members.Length; to++)
            {
                costs[from, to] = from == to ? 0 : LinkCosts.Weight(_latencies[from, to], _costs[to]);
            }
        }

        var ways = ShortestWays.Find(costs);
        Dictionary<(ulong, ulong), ulong> known = before.Detours.ToDictionary(detour => (detour.From, detour.To), detour => detour.Via);
        return
        [
            .. from one in Enumerable.Range(0, _members.Length)
               from other in Enumerable.Range(0, _members.Length)
               let next = ways.NextHop(one, other)
               let hop = next == ShortestWays.Nowhere ? known.GetValueOrDefault((_members[one], _members[other]), _members[other]) : _members[next]
               where hop != _members[other]
               select new Detour(_members[one], _members[other], hop),
        ];
    }

    /// <summary>How long a link takes; <c>null</c> for one that is dead.</summary>
    public long? LatencyOf(ulong one, ulong other)
    {
        (int row, int column) = (Array.IndexOf(_members, one), Array.IndexOf(_members, other));
        return row < 0 || column < 0 || _latencies[row, column] >= ShortestWays.Unreachable ? null : _latencies[row, column];
    }

    /// <summary>How long a way takes that leads from server to server; <c>null</c> when one of its links is dead.</summary>
    public long? LatencyOf(ulong from, IReadOnlyList<ulong> path) => path.Prepend(from).Zip(path, LatencyOf).Aggregate((long?)0, (sum, link) => sum + link);
}
