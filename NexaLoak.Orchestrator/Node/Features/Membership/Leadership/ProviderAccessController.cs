using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Leadership;

/// <summary>
/// Reports which providers this voter can use. A voter probes a provider from a failed call until it works again, and a follower probes
/// all of them while the leader has a failure. The leader then leaves the rest to <see cref="LeadershipTransfer"/>.
/// </summary>
internal sealed class ProviderAccessController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IEnumerable<IProviderProbe> probes,
    ProviderErrors errors,
    LeadershipTransfer transfer,
    TimeProvider time,
    ILogger<ProviderAccessController> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, ProviderWatch> _watches = new(StringComparer.Ordinal);
    private string[] _leaderFailures = [];
    private (string Voter, string Provider)[] _fleetFailures = [];
    private bool _hasDnsError;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.ReportProviderAccess);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        RaftStatus status = raft.Status;
        FleetData fleet = state.View.Fleet;
        if (!status.IsReady || fleet.NodeByRaftId(status.Id.Value) is not { } self)
        {
            return;
        }

        ImmutableHashSet<string> suspects = errors.Take().Union(fleet.ProviderAccess.FailuresOf(self));
        FollowLeader(
            fleet.NodeByRaftId(status.Leader.Value) is { } leader && leader != self ? fleet.ProviderAccess.FailuresOf(leader) : []
        );
        FollowRecoveries(fleet);
        bool isIdle = suspects.IsEmpty && _leaderFailures.Length == 0 && _watches.Count == 0;
        Dictionary<string, IProviderProbe> providers = isIdle ? [] : Providers();
        foreach (
            (string provider, IProviderProbe probe) in providers.Where(one => _leaderFailures.Length > 0 || suspects.Contains(one.Key))
        )
        {
            _watches.TryAdd(provider, new ProviderWatch(provider, probe, Time));
        }

        foreach ((string provider, ProviderWatch watch) in _watches.ToArray())
        {
            await watch.AdvanceAsync(cancellationToken);

            // While another voter still fails, this one's success shows when a shared outage ended.
            bool isNeeded = _leaderFailures.Length > 0 || _fleetFailures.Any(one => one.Voter != self.Name && one.Provider == provider);
            if (watch.Idle.IsCompleted && (!providers.ContainsKey(provider) || (watch.Error is "" && !isNeeded)))
            {
                _watches.Remove(provider);
            }
        }

        Report(fleet.ProviderAccess.Of(self));
        await transfer.ConsiderAsync(fleet, _watches, providers.Keys, cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task EndRunAsync()
    {
        await Task.WhenAll(_watches.Values.Select(watch => watch.Idle)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _watches.Clear();
    }

    private Dictionary<string, IProviderProbe> Providers() =>
        probes
            .SelectMany(probe => probe.Providers.Select(provider => KeyValuePair.Create(provider, probe)))
            .OrderBy(provider => provider.Key != ProviderCheck.Dns)
            .Take(ProviderAccess.MaxChecks)
            .ToDictionary(StringComparer.Ordinal);

    // A success from before the leader's failure says nothing about it.
    private void FollowLeader(string[] failures)
    {
        foreach (string provider in failures.Except(_leaderFailures))
        {
            _watches.GetValueOrDefault(provider)?.Refresh();
        }

        _leaderFailures = failures;
    }

    // Another voter or a DNS update may be the first to see the end of an outage.
    private void FollowRecoveries(FleetData fleet)
    {
        (string, string)[] failures =
        [
            .. from voter in fleet.ProviderAccess.Voters from check in voter.Value where check.IsFailure select (voter.Key, check.Provider),
        ];
        bool hasRecovery = _fleetFailures.Except(failures).Any() || (_hasDnsError && fleet.Domain.Error.Length == 0);
        foreach (ProviderWatch watch in _watches.Values.Where(watch => hasRecovery && watch.Error is { Length: > 0 }))
        {
            watch.Repeat();
        }

        (_fleetFailures, _hasDnsError) = (failures, fleet.Domain.Error.Length > 0);
    }

    // After a restart, a recorded failure stands until the first probe has ended.
    private void Report(ImmutableArray<ProviderCheck> recorded)
    {
        (string Provider, string Error)[] checks =
        [
            .. from watch in _watches.OrderBy(watch => watch.Key, StringComparer.Ordinal)
            let error = watch.Value.Error ?? recorded.FirstOrDefault(check => check.Provider == watch.Key && check.IsFailure)?.Error
            where error is not null
            select (watch.Key, error),
        ];
        if (!checks.SequenceEqual(recorded.Select(check => (check.Provider, check.Error))))
        {
            var report = new ReportProviderAccess();
            report.Checks.AddRange(checks.Select(check => new ProviderCheckRecord { Provider = check.Provider, Error = check.Error }));
            proposer.TryForward(new Command { ReportProviderAccess = report });
        }
    }
}
