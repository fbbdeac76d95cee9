using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Interprets the servers' counts of stalled connections. Pure functions, which no command handler reads.</summary>
internal static class Stalls
{
    /// <summary>Stands for every network in an exit node's part of the state, which must not show where other servers' users are.</summary>
    public const string AnyNetwork = "*";

    // A phone that loses its signal looks like a frozen connection, so a few prove nothing.
    private const uint MinConnections = 20;
    private const double MostConnections = 0.6;
    private const double FewConnections = 0.2;

    // Most healthy connections end before a server looks at them.
    private const uint MinGoodConnections = 5;

    /// <summary>Whether most connections of a network stall, or the padded probes of at least half of its clients.</summary>
    public static bool AreCommon(NetworkUse use) =>
        HasMostlyFrozenClients(use) || (use.Stalled + use.Good >= MinConnections && ShareOf(use) >= MostConnections);

    public static bool AreRare(NetworkUse use) => !HasMostlyFrozenClients(use) && ShareOf(use) <= FewConnections;

    /// <summary>Whether a server is known to escape a freeze in that network, so that a new server may escape it too.</summary>
    public static bool AreEscaped(NetworkUse use) => use.Good >= MinGoodConnections && AreRare(use);

    public static bool HasMostlyFrozenClients(NetworkUse use) => use.FrozenClients > 0 && 2L * use.FrozenClients >= use.Clients;

    /// <summary>The bytes by which the servers pad probes, for each network in which one of them has found a freeze.</summary>
    public static Dictionary<string, uint> PaddingIn(FleetData fleet) =>
        (
            from server in fleet.Bans.Uses
            from use in server.Value.Networks.Values
            where use.ProbePadding > 0 && fleet.FindServer(server.Key) is not { IsDisconnected: true }
            group use.ProbePadding by use.Network
        ).ToDictionary(network => network.Key, network => network.Max());

    /// <summary>What an exit node learns: only that some network has a freeze.</summary>
    public static ImmutableSortedDictionary<string, ServerUse> ToExitNode(FleetData fleet, string name)
    {
        var any = new NetworkUse { Network = AnyNetwork, ProbePadding = PaddingIn(fleet).Values.DefaultIfEmpty().Max() };
        return any.ProbePadding == 0 ? FleetBans.None.Uses : FleetBans.None.Uses.Add(name, new ServerUse(0, ServerUse.ByName([any])));
    }

    private static double ShareOf(NetworkUse use) => (double)use.Stalled / Math.Max(1, use.Stalled + use.Good);
}
