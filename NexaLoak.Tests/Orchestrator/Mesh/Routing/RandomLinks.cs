using NexaLoak.Orchestrator.Fleet.Mesh.Routing;

namespace NexaLoak.Tests.Orchestrator.Mesh.Routing;

/// <summary>Meshes by a seed: some links missing, and costs so small that many ways cost the same.</summary>
internal static class RandomLinks
{
    /// <summary>Links whose two directions have nothing to do with each other.</summary>
    public static long[,] Directed(int seed)
    {
        var random = new Random(seed);
        int count = random.Next(1, 14);
        int dearest = random.Next(1, 30);
        long[,] costs = new long[count, count];
        for (int from = 0; from < count; from++)
        {
            for (int to = 0; to < count; to++)
            {
                costs[from, to] = random.Next(10) < 4 ? ShortestWays.Unreachable : random.Next(dearest);
            }
        }

        return costs;
    }

    /// <summary>Links as the mesh has them: one latency for both directions, and a cost of its own for each member that is entered.</summary>
    public static long[,] Weighted(int seed)
    {
        long[,] costs = Directed(seed);
        var random = new Random(seed);
        int[] additional = [.. Enumerable.Range(0, costs.GetLength(0)).Select(_ => random.Next(5))];
        long[,] weights = new long[additional.Length, additional.Length];
        for (int from = 0; from < additional.Length; from++)
        {
            for (int to = 0; to < additional.Length; to++)
            {
                weights[from, to] = LinkCosts.Weight(LinkCosts.Symmetric(costs[from, to], costs[to, from]), additional[to]);
            }
        }

        return weights;
    }
}
