using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Turns the results of a round into commands: pure functions.</summary>
internal static class RoundReports
{
    /// <summary>The report of one network; <c>null</c> if its results say nothing.</summary>
    public static ReportReach? Of(FleetData fleet, IReachSource source, PlannedRound planned, ReachRound round)
    {
        Observer? known = fleet.Bans.Observers.GetValueOrDefault(round.Observer);

        // A control that has only just come back may have shared the servers' block a moment ago.
        IPEndPoint[] controls = known is { HasReachedControl: false } ? [] : [.. ReachTargets.ReachedControls(round.Sights)];
        ReachSight[] sights =
        [
            .. from sight in ReachTargets.SightsOf(round, known)
            join node in planned.Servers on sight.Node equals node.Name
            where sight.Reach != ReachClass.Unknown
            select OutsideCheck.ComparePort(sight, node.ServicePort, controls),
        ];

        // A retest of some servers does not show whether a network is online, unless a control target has a result.
        ReachClass control = ReachTargets.ControlOf(round);
        bool lacksControl = planned.IsPartial && control == ReachClass.Unknown;
        bool isInDoubt = lacksControl && (known?.BlindSinceUnixMs > 0 || sights.Any(sight => sight.Reach != ReachClass.Ok));
        if (isInDoubt || (sights.Length == 0 && !round.IsPartial))
        {
            return null;
        }

        var report = new ReportReach
        {
            Observer = round.Observer,
            Source = source.Kind,
            Network = round.Network,
            Country = round.Country,
            Round = (known?.Round ?? 0) + 1,
            ReachesSome = true,
        };
        report = round.IsPartial || lacksControl ? report : OutsideCheck.Complete(fleet, report, sights, control);
        report.Sights.AddRange(sights.Where(sight => report.ReachesSome && IsNews(known, sight)));
        return report;
    }

    /// <summary>
    /// Forgets the networks from which a shared service no longer tests, because their old results would outvote the current ones.
    /// </summary>
    /// <returns><c>null</c> if there are none.</returns>
    public static NameObservers? Retire(
        FleetData fleet,
        ObservationPlan plan,
        ISharedSource source,
        PlannedRound planned,
        ReachResult result
    )
    {
        string[] active =
        [
            .. result.Rounds.Where(round => round.Sights.Any(sight => sight.Reach != ReachClass.Unknown)).Select(round => round.Observer),
        ];
        ILookup<bool, string> stays = fleet
            .Bans.Observers.Where(one => one.Value.IsFrom(one.Key, source.Name))
            .ToLookup(one => active.Contains(one.Key) || IsIrreplaceable(one.Value), one => one.Key);
        return result.Error.Length == 0 && stays.Contains(false)
            ? new NameObservers { Names = { plan.Sources.Select(one => one.Name).Except([source.Name]), stays[true] } }
            : null;

        // Silence lifts no ban, so a network stays until another one in its country has tested the server.
        bool IsIrreplaceable(Observer observer) =>
            fleet.Nodes.Values.Any(node =>
                fleet.Bans.IsAccusedBy(observer, node)
                && !(
                    planned.Servers.Any(tested => tested.Name == node.Name)
                    && active.Any(name =>
                        fleet.Bans.Observers.GetValueOrDefault(name) is { } other
                        && other.Country == observer.Country
                        && other.Of(node) is not null
                    )
                )
            );
    }

    private static bool IsNews(Observer? observer, ReachSight sight) =>
        observer?.Servers.GetValueOrDefault(sight.Node) is not { } known || known.After(sight, known.SinceUnixMs, isAlone: false) != known;
}
