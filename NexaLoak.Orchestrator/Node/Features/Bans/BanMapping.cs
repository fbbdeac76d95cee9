using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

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
                observer.Value.Country.NullIfEmpty(),
                KindOf(reach.Class),
                Timestamp.OrNull(reach.SinceUnixMs),
                reach.Evidence.NullIfEmpty()
            ),
        ];
        return bans.Of(node) is { } ban
            ? new BanResponse(
                node.Name,
                node.Address,
                ban.State == BanState.Held ? "suspected" : "banned",
                KindOf(ban.Class),
                [.. ban.Networks],
                ban.HeldBecause.NullIfEmpty(),
                ban.IsConfirmed,
                Timestamp.OrNull(ban.SinceUnixMs),
                observations
            )
            : new BanResponse(node.Name, node.Address, "none", null, [], null, Confirmed: false, null, observations);
    }

    /// <summary>A configured observer. The state has an entry for each network that it reports from.</summary>
    public static ObserverResponse ToObserver(IReachSource source, ObservationPlan plan, FleetData fleet)
    {
        SourceStatus status = fleet.Bans.Sources.GetValueOrDefault(source.Name, SourceStatus.Healthy);
        return new(
            source.Name,
            [
                .. from entry in fleet.Bans.Observers
                let seen = entry.Value
                where seen.IsFrom(entry.Key, source.Name)
                select new ObserverNetwork(
                    seen.Network,
                    seen.Country.NullIfEmpty(),
                    Timestamp.Of(seen.SeenUnixMs),
                    seen.BlindSinceUnixMs > 0
                ),
            ],
            status.Error.NullIfEmpty(),
            Timestamp.OrNull(status.FailingSinceUnixMs),
            status.Warning.NullIfEmpty(),
            ToQuota(source, plan, fleet),
            plan.IntervalOf(source, fleet).TotalSeconds
        );
    }

    /// <summary>An observer's use of its service's free quota; <c>null</c> if the service has none.</summary>
    public static ObserverQuota? ToQuota(IReachSource source, ObservationPlan plan, FleetData fleet) =>
        (source as ISharedSource)?.QuotaFor(plan.TargetsOf(source, fleet), plan.IntervalOf(source, fleet)) is { } quota
            ? new ObserverQuota(source.Name, quota.TestsPerHour, quota.FreeTestsPerHour)
            : null;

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
}
