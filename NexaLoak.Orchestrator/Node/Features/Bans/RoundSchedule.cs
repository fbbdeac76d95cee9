using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Decides when a shared service tests which servers: all of them rarely, and suspects at once. Not thread-safe.</summary>
internal sealed class RoundSchedule(ISharedSource source)
{
    /// <summary>The share of the quota that a routine round must find unspent. Only urgent retests use that reserve.</summary>
    public const double LeftForRoutine = 0.4;

    private const double LeftForMinorRetests = 0.55;

    // Rounds that follow each other closely would take a brief outage for a block.
    private static readonly TimeSpan RetestInterval = TimeSpan.FromMinutes(1);

    private Dictionary<Retest, int> _rounds = [];
    private TimeSpan? _lastAt;
    private TimeSpan? _lastFullAt;
    private string? _testedName;

    /// <summary>Whether routine rounds wait until the quota resets.</summary>
    public static bool SavesQuota(ISharedSource source) => source.QuotaLeft < LeftForRoutine;

    /// <summary>The round to run now; <c>null</c> if none is due.</summary>
    public PlannedRound? Next(FleetData fleet, ObservationPlan plan, TimeSpan uptime, long nowUnixMs)
    {
        if (uptime - _lastAt < (plan.Every < RetestInterval ? plan.Every : RetestInterval))
        {
            return null;
        }

        FleetNode[] servers = [.. ReachTargets.Servers(fleet, source)];
        Observer[] observers = [.. fleet.Bans.ObserversOf(source.Name)];
        _rounds = servers
            .SelectMany(node => Retest.Of(fleet, node, observers, nowUnixMs))
            .Distinct()
            .ToDictionary(one => one, _rounds.GetValueOrDefault);
        Retest[] due =
        [
            .. _rounds.Keys.Where(one => _rounds[one] < one.MaxRounds && (one.IsUrgent || source.QuotaLeft >= LeftForMinorRetests)),
        ];
        string name = fleet.MainName(configured: "");
        bool isRoutine = (name != _testedName || !(uptime - _lastFullAt < plan.IntervalOf(source, fleet))) && !SavesQuota(source);
        if (servers.Length == 0 || (!isRoutine && due.Length == 0))
        {
            return null;
        }

        // Without a working control target, only the other servers show that a network is online.
        bool isFull =
            isRoutine || due.Any(NeedsAllServers) || observers.Any(one => one is { HasReachedControl: false, BlindSinceUnixMs: 0 });
        FleetNode[] tested = isFull ? servers : Array.FindAll(servers, IsRetested);
        bool triesOtherNetworks = due.Any(one => one.Reason == Retest.Kind.LostUsers && _rounds[one] > 0);
        _testedName = isRoutine ? name : _testedName;
        Array.ForEach(due, one => _rounds[one]++);
        (_lastAt, _lastFullAt) = (uptime, tested.Length == servers.Length ? uptime : _lastFullAt);
        return new PlannedRound(tested, tested.Length < servers.Length, Array.FindAll(observers, IsKept));

        // A server that answers lets the held bans take effect, so their blocks must be confirmed at the same time.
        bool IsRetested(FleetNode node) =>
            due.Any(one => one.Address == node.Address)
            || (fleet.Bans.Of(node) is { State: BanState.Held } && due.Any(one => _rounds[one] == 0 || one.Reason == Retest.Kind.Failure));

        // A network that alone is offline tells nothing. One that finds no block although users are gone is not theirs.
        bool IsKept(Observer observer) =>
            observer.BlindSinceUnixMs > 0
                ? !isRoutine || observers.All(other => other.Country != observer.Country || other.BlindSinceUnixMs > 0)
                : !triesOtherNetworks || servers.Any(node => observer.Of(node) is { IsFailing: true });
    }

    /// <summary>Starts afresh, because a round did not take place.</summary>
    public void Postpone() => (_rounds, _lastFullAt) = ([], null);

    // A new failure is diagnosed by comparison with the other servers, whose results must not be older than the block.
    private bool NeedsAllServers(Retest retest) =>
        retest.Reason == Retest.Kind.LostUsers || (retest.Reason == Retest.Kind.Failure && _rounds[retest] == 0 && _lastAt != _lastFullAt);
}
