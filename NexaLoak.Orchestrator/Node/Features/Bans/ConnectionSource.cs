using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>
/// Finds bans in what the servers tell of their users' connections. A network accuses a server only by comparison: its connections fail there, and do well on another server.
/// </summary>
internal sealed class ConnectionSource(FleetState state, TimeProvider time) : IReachSource
{
    // Phones that lose their signal look like frozen connections. These shares and numbers keep honest but bad networks from accusing anybody.
    private const uint Enough = 20;

    // Where nothing is in the way, most connections have ended before anybody looks.
    private const uint EnoughToCompare = 5;
    private const double MostFail = 0.6;
    private const double FewFail = 0.2;

    // Out of the domain a server has no users who could tell that the ban is over. So it is tried again, and after each further ban it waits for twice as long.
    private const long FirstTrialMs = 600_000;
    private const long LongestTrialMs = 6 * 3_600_000L;
    private const int MostDoublings = 6;

    /// <inheritdoc/>
    public string Name => Observer.Connections;

    /// <inheritdoc/>
    public string Kind => Observer.Connections;

    /// <inheritdoc/>
    public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken) =>
        Task.FromResult<ReachResult?>(new ReachResult(Look(state.View.Fleet, servers, time.GetUtcNow().ToUnixTimeMilliseconds())));

    /// <summary>What the counts say: a pure function. Servers of which they say nothing are left out.</summary>
    public static IReadOnlyList<ReachRound> Look(FleetData fleet, IReadOnlyList<ReachTarget> servers, long nowUnixMs)
    {
        var counts =
            from server in servers
            let use = fleet.Bans.Uses.GetValueOrDefault(server.Node)
            where use is not null && use.IsFresh(nowUnixMs)
            from network in use.Networks.Values
            select (Server: server, Network: network);
        ILookup<string, (ReachTarget Server, NetworkUse Use)> networks = counts.ToLookup(count => count.Network.Network, count => (count.Server, count.Network), StringComparer.Ordinal);
        var rounds = new List<ReachRound>();
        IEnumerable<string> accusing = fleet.Bans.Observers.Where(observer => observer.Value.Source == Observer.Connections).Select(observer => observer.Value.Network);
        foreach (string network in networks.Select(network => network.Key).Union(accusing))
        {
            (ReachTarget Server, NetworkUse Use)[] uses = [.. networks[network]];
            Observer? known = fleet.Bans.Observers.GetValueOrDefault(NameOf(network));
            ReachSight[] sights = [.. servers.Select(server => Judge(fleet, server, uses, known, nowUnixMs)).OfType<ReachSight>()];
            if (sights.Length > 0)
            {
                rounds.Add(new ReachRound(NameOf(network), network, uses.Length > 0 ? uses[0].Use.Country : known?.Country ?? "", sights) { IsPartial = true });
            }
        }

        return rounds;
    }

    private static string NameOf(string network) => $"{Observer.Connections}/{network}";

    private static ReachSight? Judge(FleetData fleet, ReachTarget server, (ReachTarget Server, NetworkUse Use)[] uses, Observer? known, long nowUnixMs)
    {
        NetworkUse? own = uses.FirstOrDefault(use => use.Server == server).Use;

        // A domestic server works during a shutdown too.
        NetworkUse[] others =
        [
            .. uses.Where(use => use.Server != server && !Diagnosis.IsDomestic(fleet.Nodes[use.Server.Node], use.Use.Country))
                .Select(use => use.Use),
        ];
        if (own is not null && Stalls.AreCommon(own) && others.Any(Stalls.AreEscaped))
        {
            return Sight(ReachClass.Frozen, Stalls.HasMostlyFrozenClients(own)
                ? $"the probes of {Plural.Of((int)own.FrozenClients, "client")} stalled"
                : string.Create(CultureInfo.InvariantCulture, $"{own.Stalled} of {own.Stalled + own.Good} connections stalled"));
        }

        if (own is not null && own.HalfOpen >= Enough && Fails(own) >= MostFail && others.Any(other => other.Good >= EnoughToCompare && Fails(other) <= FewFail))
        {
            return Sight(ReachClass.Dark, string.Create(CultureInfo.InvariantCulture, $"{own.HalfOpen} connections never opened"));
        }

        // Who accuses nobody need not say so, except of a server that was accused.
        if (known?.Servers.GetValueOrDefault(server.Node) is not { } reach || (reach.BadRounds == 0 && !reach.IsCut))
        {
            return null;
        }

        bool isWell = own is not null && own.Good > 0 && Stalls.AreRare(own) && Fails(own) <= FewFail;
        return isWell || IsDueForTrial(fleet, server.Node, own, nowUnixMs) ? Sight(ReachClass.Ok, "") : Sight(ReachClass.Unknown, "");

        ReachSight Sight(ReachClass reach, string evidence) => new() { Node = server.Node, Address = server.Address, Reach = reach, Evidence = evidence };
    }

    private static double Fails(NetworkUse use) => (double)use.HalfOpen / Math.Max(1, use.HalfOpen + use.Clients);

    private static bool IsDueForTrial(FleetData fleet, string name, NetworkUse? own, long nowUnixMs)
    {
        FleetNode node = fleet.Nodes[name];
        if (fleet.Bans.Of(node) is not { State: BanState.Standing } ban
            || own is { Stalled: > 0 } or { HalfOpen: > 0 } or { FrozenClients: > 0 })
        {
            return false;
        }

        int earlier = fleet.Incidents.Count(incident => incident.Kind == IncidentKind.Banned && incident.Node == name) - 1;
        return nowUnixMs - ban.SinceUnixMs >= Math.Min(LongestTrialMs, FirstTrialMs << Math.Clamp(earlier, 0, MostDoublings));
    }
}
