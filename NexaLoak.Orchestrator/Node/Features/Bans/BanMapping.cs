using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Converts the state of bans and observers to responses.</summary>
internal static class BanMapping
{
    /// <summary>A server's ban state with the observations of its current address.</summary>
    public static BanResponse ToResponse(FleetNode node, FleetBans bans)
    {
        BanObservation[] observations =
        [
            .. from observer in bans.Observers
            let reach = observer.Value.Servers.GetValueOrDefault(node.Name)
            where reach is { IsKnown: true } && reach.Address == node.Address
            select new BanObservation(
                observer.Key,
                observer.Value.Network,
                OrNull(observer.Value.Country),
                KindOf(reach.Class),
                Timestamp.OrNull(reach.SinceUnixMs),
                OrNull(reach.Evidence)
            ),
        ];
        return bans.Of(node) is { } ban
            ? new BanResponse(
                node.Name,
                node.Address,
                ban.State == BanState.Held ? "suspected" : "banned",
                KindOf(ban.Class),
                [.. ban.Networks],
                OrNull(ban.HeldBecause),
                ban.IsConfirmed,
                Timestamp.OrNull(ban.SinceUnixMs),
                observations
            )
            : new BanResponse(node.Name, node.Address, "none", null, [], null, Confirmed: false, null, observations);
    }

    /// <summary>A configured observer. The state has an entry for each network that it reports from.</summary>
    public static ObserverResponse ToObserver(string name, FleetBans bans) =>
        new(
            name,
            [
                .. from entry in bans.Observers
                let seen = entry.Value
                where seen.IsFrom(entry.Key, name)
                select new ObserverNetwork(seen.Network, OrNull(seen.Country), Timestamp.Of(seen.SeenUnixMs), seen.BlindSinceUnixMs > 0),
            ]
        );

    private static string KindOf(ReachClass reach) =>
        reach switch
        {
            ReachClass.Ok => "reachable",
            ReachClass.Frozen => "stalled",
            ReachClass.Policed => "connection_limited",
            ReachClass.Name => "sni_blocked",
            ReachClass.Port => "port_blocked",
            ReachClass.Dark => "ip_blocked",
            _ => "unknown",
        };

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}
