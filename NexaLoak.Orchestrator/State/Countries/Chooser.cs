using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>
/// Ranks servers: pure functions of the state, the time and a drawn number, in whole numbers, so that every node has the same result. Subscriptions, the domain, what users are told who ask for a server,
/// and who goes when the fleet shrinks all go by them.
/// </summary>
internal static class Chooser
{
    private const int Whole = 1_000;
    private const uint SlowestMs = 500;
    private const int UnknownMs = 100;

    // What a server of the usual size carries.
    private const long UsualKilobits = 1_000_000;

    /// <summary>The servers, the best first.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="servers">Whom to rank.</param>
    /// <param name="strategy">By what.</param>
    /// <param name="draw">Decides where chance does; the same number gives the same order.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static IReadOnlyList<FleetNode> Rank(FleetData fleet, IEnumerable<FleetNode> servers, Strategy strategy, ulong draw, long nowUnixMs)
    {
        FleetNode[] all = [.. servers.OrderBy(server => server.Name, StringComparer.Ordinal)];
        switch (strategy)
        {
            case Strategy.RoundRobin:
                int turn = all.Length == 0 ? 0 : (int)(fleet.Pools.Turns % (ulong)all.Length);
                return [.. all[turn..], .. all[..turn]];
            case Strategy.WeightedLatency:
                Dictionary<string, uint> answers = ServerVitals.Answers(fleet, nowUnixMs);
                return Weighted(all, server => Whole * Whole / (ulong)Math.Max(1, answers.GetValueOrDefault(server.Name, (uint)UnknownMs)), draw);
            case Strategy.HealthScore:
                Dictionary<string, int> scores = Scores(fleet, nowUnixMs);
                return [.. all.OrderByDescending(server => scores[server.Name]).ThenBy(server => Share(draw, server.Name))];
            case Strategy.LeastConnections:
                int first = all.Length == 0 ? 0 : (int)(draw % (ulong)all.Length);
                return [.. all[first..].Concat(all[..first]).OrderBy(server => Users(fleet, server.Name, nowUnixMs))];
            default:
                return [.. all.OrderBy(server => Share(draw, server.Name))];
        }
    }

    /// <summary>Who in a country gets the next user that comes from anywhere; <c>null</c> for nobody.</summary>
    public static FleetNode? Next(FleetData fleet, string country, long nowUnixMs) =>
        Rank(fleet, fleet.Nodes.Values.Where(node => FleetPools.IsIn(fleet, node, country) && fleet.Server(node).TakesNewUsers),
            ForUsers(fleet, country), draw: 0, nowUnixMs) is [var first, ..] ? first : null;

    /// <summary>By what a server is chosen for one user: without a word for it, where the fewest are.</summary>
    public static Strategy ForUsers(FleetData fleet, string country) => fleet.Pools.StrategyOf(country) is not Strategy.Unspecified and var set ? set : Strategy.LeastConnections;

    /// <summary>How many users a server has, or will soon: those that it tells of, and those that were sent there since.</summary>
    public static int Users(FleetData fleet, string server, long nowUnixMs) =>
        (fleet.Traffic.Servers.GetValueOrDefault(server) is { } traffic ? Figures.CountOnline(traffic, nowUnixMs) : 0) + fleet.Pools.Reserved.At(server, nowUnixMs);

    /// <summary>How well each server is, in thousandths: by how quickly it answers, by its processor, memory and traffic, and by whether anybody doubts that it is reached.</summary>
    public static Dictionary<string, int> Scores(FleetData fleet, long nowUnixMs)
    {
        Dictionary<string, uint> answers = ServerVitals.Answers(fleet, nowUnixMs);
        return fleet.Nodes.Values.ToDictionary(server => server.Name, server =>
        {
            ServerVitals? vitals = fleet.Vitals.GetValueOrDefault(server.Name) is { } told && told.IsFresh(nowUnixMs) ? told : null;
            ServerLoad? load = fleet.Machines.Loads.GetValueOrDefault(server.Name) is { } last && last.IsFresh(nowUnixMs) ? last : null;
            int response = Whole - (int)(Math.Min(answers.GetValueOrDefault(server.Name, (uint)UnknownMs), SlowestMs) * Whole / SlowestMs);
            int traffic = Whole - (int)Math.Min(Whole, (load?.KilobitsPerSecond ?? 0) * Whole / UsualKilobits);
            int trust = fleet.Bans.Of(server) is null ? Whole : 0;
            return ((35 * response) + (25 * (Whole - (int)(vitals?.Processor ?? Whole / 2))) + (15 * (Whole - (int)(vitals?.Memory ?? Whole / 2))) + (15 * traffic) + (10 * trust)) / 100;
        }, StringComparer.Ordinal);
    }

    // The first by chance, who answers twice as fast twice as often; the others by their weight.
    private static FleetNode[] Weighted(FleetNode[] all, Func<FleetNode, ulong> weight, ulong draw)
    {
        ulong sum = all.Aggregate(0UL, (sum, server) => sum + weight(server));
        ulong left = sum == 0 ? 0 : Share(draw, "") % sum;
        FleetNode? first = null;
        foreach (FleetNode server in all)
        {
            first = server;
            if (left < weight(server))
            {
                break;
            }

            left -= weight(server);
        }

        return [.. all.OrderBy(server => server != first).ThenByDescending(weight)];
    }

    private static ulong Share(ulong draw, string server) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{draw} {server}")));
}
