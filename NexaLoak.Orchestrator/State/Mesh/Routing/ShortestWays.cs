namespace NexaLoak.Orchestrator.Fleet.Mesh.Routing;

/// <summary>
/// The cheapest ways between all members of the mesh, by Floyd and Warshall: for each pair the next hop and what the whole way costs. A pure function, cubic in the number of members. Thread-safe.
/// </summary>
/// <remarks>
/// A way replaces another only when it is cheaper. So a direct link wins a tie, and of several detours the one whose largest index in between is the smallest. That also makes the way back the way there,
/// reversed, and each part of a way the way between its own ends, as long as latencies are the same in both directions (<see cref="LinkCosts"/>). WireGuard needs it: it drops what comes from
/// another peer than the one to which it would send the answer.
/// </remarks>
internal sealed class ShortestWays
{
    /// <summary>What a way costs that doesn't exist. Two of them can be added without an overflow.</summary>
    public const long Unreachable = long.MaxValue / 2;

    /// <summary>The next hop of a way that doesn't exist.</summary>
    public const int Nowhere = -1;

    private readonly long[][] _distances;
    private readonly int[][] _nextHops;

    private ShortestWays(long[][] distances, int[][] nextHops)
    {
        _distances = distances;
        _nextHops = nextHops;
    }

    /// <summary>How many members there are.</summary>
    public int Count => _distances.Length;

    /// <summary>Finds the ways.</summary>
    /// <param name="costs">What each link costs, from the row's member to the column's, in microseconds; <see cref="Unreachable"/> where there is none. Less than nothing counts as nothing.</param>
    /// <exception cref="ArgumentException">The matrix isn't square.</exception>
    public static ShortestWays Find(long[,] costs)
    {
        int count = costs.GetLength(0);
        if (costs.GetLength(1) != count)
        {
            throw new ArgumentException($"{count} rows need as many columns, not {costs.GetLength(1)}.", nameof(costs));
        }

        long[][] distances = new long[count][];
        int[][] nextHops = new int[count][];
        for (int from = 0; from < count; from++)
        {
            distances[from] = new long[count];
            nextHops[from] = new int[count];
            for (int to = 0; to < count; to++)
            {
                distances[from][to] = from == to ? 0 : Math.Clamp(costs[from, to], 0, Unreachable);
                nextHops[from][to] = distances[from][to] == Unreachable ? Nowhere : to;
            }
        }

        for (int through = 0; through < count; through++)
        {
            for (int from = 0; from < count; from++)
            {
                TryDetour(distances[from], nextHops[from], through, distances[through]);
            }
        }

        return new ShortestWays(distances, nextHops);
    }

    /// <summary>What the way costs, in microseconds; <see cref="Unreachable"/> for none, 0 to oneself.</summary>
    public long Distance(int from, int to) => _distances[from][to];

    /// <summary>Whom a packet is handed to next; <see cref="Nowhere"/> when no way leads there, and oneself to oneself.</summary>
    public int NextHop(int from, int to) => _nextHops[from][to];

    /// <summary>All whom a packet meets, both ends included; empty when no way leads there.</summary>
    public IReadOnlyList<int> Way(int from, int to)
    {
        if (_nextHops[from][to] == Nowhere)
        {
            return [];
        }

        List<int> way = [from];
        while (way[^1] != to)
        {
            way.Add(_nextHops[way[^1]][to]);
        }

        return way;
    }

    private static void TryDetour(long[] distances, int[] nextHops, int through, long[] onwards)
    {
        long first = distances[through];
        if (first == Unreachable)
        {
            return;
        }

        for (int to = 0; to < distances.Length; to++)
        {
            if (first + onwards[to] < distances[to])
            {
                distances[to] = first + onwards[to];
                nextHops[to] = nextHops[through];
            }
        }
    }
}
