using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>
/// While this node leads, has the observers look at the servers round by round, and replicates what they found.
/// Rounds are paced by the monotonic clock, and numbered after the observer's last one, so neither a wrong clock nor another interval stops them.
/// </summary>
internal sealed partial class ReachRounds(
    IRaft raft, FleetState state, FleetProposer proposer, ObservationPlanReader plan, ConnectionSource connections,
    ObserverAccess access, NodeDescription self, IServedPort port, TimeProvider time, ILogger<ReachRounds> logger)
    : LeaderController(raft, time, logger)
{
    private const string SavingQuota = "Routine rounds pause until the hourly quota resets. The rest of it is reserved for retests.";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // The last error and warning of each source. Each is logged once.
    private readonly ConcurrentDictionary<string, string> _logged = new(StringComparer.Ordinal);

    // A new config has new sources, which start with a routine round.
    private readonly ConditionalWeakTable<ISharedSource, RoundSchedule> _schedules = [];

    // One task per source, so that a slow source does not delay the others.
    private readonly Dictionary<string, (TimeSpan Begun, Task Looking)> _running = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        ObservationPlan now = plan.Current;
        await ForgetOthersAsync(now, term, lost).ConfigureAwait(false);
        TimeSpan uptime = Time.GetElapsedTime(0);
        foreach (IReachSource source in now.Sources.Append(connections))
        {
            bool hasRun = _running.TryGetValue(source.Name, out (TimeSpan Begun, Task Looking) last);
            bool isFree = hasRun ? last.Looking.IsCompleted : !HasJustReported(source, now.Every);
            if (isFree && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportReach)
                && Next(source, now, hasRun ? last.Begun : null, uptime) is { } planned)
            {
                await (last.Looking ?? Task.CompletedTask).ConfigureAwait(false);
                _running[source.Name] = (uptime, LookAsync(source, planned, term, lost));
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task EndRunAsync()
    {
        await Task.WhenAll(_running.Values.Select(one => one.Looking)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _running.Clear();
    }

    private RoundSchedule ScheduleOf(ISharedSource source) => _schedules.GetValue(source, static one => new RoundSchedule(one));

    private PlannedRound? Next(IReachSource source, ObservationPlan now, TimeSpan? last, TimeSpan uptime) =>
        source is ISharedSource shared ? ScheduleOf(shared).Next(state.View.Fleet, now, uptime, proposer.NowUnixMs)
        : last?.Ticks / now.Every.Ticks >= uptime.Ticks / now.Every.Ticks ? null
        : new PlannedRound([.. ReachTargets.Servers(state.View.Fleet, source)], IsPartial: false, Kept: []);

    // A new leader waits for the rest of the interval, so that a series of elections does not count as several rounds.
    private bool HasJustReported(IReachSource source, TimeSpan every) => state.View.Fleet.Bans.Observers.Any(observer =>
        (observer.Key == source.Name || observer.Key.StartsWith($"{source.Name}/", StringComparison.Ordinal))
        && Math.Abs(proposer.NowUnixMs - observer.Value.SeenUnixMs) < every.TotalMilliseconds);

    private async Task ForgetOthersAsync(ObservationPlan now, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        string[] names = [.. now.Sources.Select(source => source.Name)];
        if (plan.IsKnown && fleet.Bans.Observers.Any(observer => !observer.Value.IsNamed(observer.Key, names)) && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.NameObservers))
        {
            await proposer.ProposeAsync(new Command { NameObservers = new NameObservers { Names = { names } } }, term, lost).ConfigureAwait(false);
        }

        foreach (string removed in fleet.Bans.Sources.Keys.Where(name => plan.IsKnown && !names.Contains(name)))
        {
            await ReportStatusAsync(removed, new ReachResult([]), term, lost).ConfigureAwait(false);
        }
    }

    private async Task LookAsync(IReachSource source, PlannedRound planned, ulong term, CancellationToken lost)
    {
        if (planned.Servers.Count == 0 || await TestAsync(source, planned, lost).ConfigureAwait(false) is not { } result)
        {
            return;
        }

        if (source != connections)
        {
            result = ReachTargets.WithControlWarning(result);
            Log(source.Name, result);
            await ReportStatusAsync(source.Name, result, term, lost).ConfigureAwait(false);
        }

        foreach (ReachRound round in result.Rounds)
        {
            if (RoundReports.Of(state.View.Fleet, source, planned, round) is { } report)
            {
                report.EverySeconds = source is ISharedSource ? (uint)plan.Current.IntervalOf(source, state.View.Fleet).TotalSeconds : 0;
                await proposer.ProposeAsync(new Command { ReportReach = report }, term, lost).ConfigureAwait(false);
            }
        }

        if (source is ISharedSource shared && RoundReports.Retire(state.View.Fleet, plan.Current, shared, planned, result) is { } staying)
        {
            await proposer.ProposeAsync(new Command { NameObservers = staying }, term, lost).ConfigureAwait(false);
        }
    }

    private async Task<ReachResult?> TestAsync(IReachSource source, PlannedRound planned, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        var route = TestRoute.For(source.Kind, fleet, source == connections ? null : port, self.Domain);
        ReachTarget[] servers = [.. planned.Servers.Select(node => route.To(fleet, node))];
        ReachTarget[] targets = source == connections
            ? servers
            : [.. servers, .. ReachTargets.Comparisons(fleet, source, servers, plan.Current.Controls, route.OtherName, planned.IsPartial)];
        if (source is not ISharedSource shared)
        {
            return await access.LookAsync(source, targets, lost).ConfigureAwait(false);
        }

        if (await shared.LookAsync(targets, planned.Kept, lost).ConfigureAwait(false) is not { } result)
        {
            ScheduleOf(shared).Postpone();
            return null;
        }

        return RoundSchedule.SavesQuota(shared) ? result with { Warning = $"{SavingQuota} {result.Warning}".TrimEnd() } : result;
    }

    private void Log(string source, ReachResult result)
    {
        string problems = $"{result.Error} {result.Warning}".Trim();
        if (problems == _logged.GetValueOrDefault(source, ""))
        {
            return;
        }

        _logged[source] = problems;
        if (problems.Length > 0)
        {
            LogProblems(source, problems);
        }
        else
        {
            LogRecovered(source);
        }
    }

    private async Task ReportStatusAsync(string source, ReachResult result, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        SourceStatus known = fleet.Bans.Sources.GetValueOrDefault(source, SourceStatus.Healthy);
        var report = new ReportSourceStatus
        {
            Source = source, Error = FleetRules.ToText(result.Error), Warning = FleetRules.ToText(result.Warning),
        };
        if ((known.Error != report.Error || known.Warning != report.Warning)
            && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportSourceStatus))
        {
            await proposer.ProposeAsync(new Command { ReportSourceStatus = report }, term, lost).ConfigureAwait(false);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Observer {Name}: {Problems}")]
    private partial void LogProblems(string name, string problems);

    [LoggerMessage(LogLevel.Information, "Observer {Name} works again.")]
    private partial void LogRecovered(string name);
}
