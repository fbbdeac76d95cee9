namespace NexaLoak.Orchestrator.Fleet.Mesh.Routing;

/// <summary>What a link of the mesh costs, in microseconds: pure functions.</summary>
internal static class LinkCosts
{
    /// <summary>Stands for every server where latencies are given by hand.</summary>
    public const string Everyone = "*";

    private static readonly (bool From, bool To)[] ByPrecedence = [(true, true), (true, false), (false, true), (false, false)];

    /// <summary>
    /// What routes are computed with: the latency, and what the server takes for a packet that enters it. Who sets 10 ms on all servers so says that a detour must save 10 ms for each server on the way.
    /// </summary>
    /// <param name="latency">The link's latency, or <see cref="ShortestWays.Unreachable"/>.</param>
    /// <param name="additionalCost">The additional cost of the server that the link leads to. No cost makes a link unreachable: when all others fail, the dearest one carries.</param>
    public static long Weight(long latency, long additionalCost) => latency >= ShortestWays.Unreachable
        ? ShortestWays.Unreachable
        : Math.Min(Math.Max(latency, 0) + Math.Clamp(additionalCost, 0, ShortestWays.Unreachable), ShortestWays.Unreachable - 1);

    /// <summary>The latency of a link in both directions: the larger of what its two ends report. A link that one end can't use is none.</summary>
    public static long Symmetric(long there, long back) => Math.Max(there, back);

    /// <summary>
    /// The latency that somebody gave a link by hand, for both directions; <c>null</c> for none. From one server to another goes before from one to everyone, that before from everyone to one, and that before
    /// from everyone to everyone. When both directions have one of the same rank, the larger counts.
    /// </summary>
    public static long? Manual(IReadOnlyDictionary<(string From, string To), long> given, string one, string other)
    {
        foreach ((bool from, bool to) in ByPrecedence)
        {
            long? there = Find(given, from ? one : Everyone, to ? other : Everyone);
            long? back = Find(given, from ? other : Everyone, to ? one : Everyone);
            if (there is not null || back is not null)
            {
                return Math.Max(there ?? 0, back ?? 0);
            }
        }

        return null;
    }

    private static long? Find(IReadOnlyDictionary<(string From, string To), long> given, string from, string to) => given.TryGetValue((from, to), out long latency) ? latency : null;
}
