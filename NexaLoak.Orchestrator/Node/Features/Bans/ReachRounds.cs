using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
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
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // The last error and warning of each source. Each is logged once.
    private readonly ConcurrentDictionary<string, string> _logged = new(StringComparer.Ordinal);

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
            bool isDue = _running.TryGetValue(source.Name, out (TimeSpan Begun, Task Looking) last)
                ? last.Looking.IsCompleted && last.Begun.Ticks / now.Every.Ticks < uptime.Ticks / now.Every.Ticks
                : !HasJustReported(source, now.Every);
            if (isDue && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportReach))
            {
                await (last.Looking ?? Task.CompletedTask).ConfigureAwait(false);
                _running[source.Name] = (uptime, LookAsync(source, term, lost));
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task EndRunAsync()
    {
        await Task.WhenAll(_running.Values.Select(one => one.Looking)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _running.Clear();
    }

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

    private async Task LookAsync(IReachSource source, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        string page = port.IsTls ? fleet.Bans.Page : "";
        string domain = fleet.MainName(self.Domain);
        ReachTarget[] servers =
        [
            .. from node in ReachTargets.Servers(fleet, source)
               let isHidden = Disclosure.HidesDomain(fleet, node.Name, isExitView: false)
               select new ReachTarget(node.Name, node.Address, node.ServicePort)
               {
                   Domain = isHidden ? "" : domain,
                   Page = isHidden ? "" : page,
               },
        ];
        ReachTarget[] targets =
            source == connections ? servers : [.. servers, .. ReachTargets.Comparisons(fleet, source, servers, plan.Current.Controls)];
        if (servers.Length == 0 || await access.LookAsync(source, targets, lost).ConfigureAwait(false) is not { } result)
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
            Observer? known = state.View.Fleet.Bans.Observers.GetValueOrDefault(round.Observer);
            ReachSight[] sights = [.. ReachTargets.SightsOf(round, known)];
            var report = new ReportReach
            {
                Observer = round.Observer,
                Source = source.Kind,
                Network = round.Network,
                Country = round.Country,
                Round = (known?.Round ?? 0) + 1,
                ReachesSome = true,
            };
            report = round.IsPartial ? report : OutsideCheck.Complete(state.View.Fleet, report, sights, ReachTargets.ControlOf(round));
            report.Sights.AddRange(sights.Where(sight => report.ReachesSome && IsNews(known, sight)));

            // Who says nothing at all has not seen that nothing is reached.
            if (round.IsPartial || sights.Any(sight => sight.Reach != ReachClass.Unknown))
            {
                await proposer.ProposeAsync(new Command { ReportReach = report }, term, lost).ConfigureAwait(false);
            }
        }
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

    private static bool IsNews(Observer? observer, ReachSight sight) => sight.Reach != ReachClass.Unknown
        && (observer?.Servers.GetValueOrDefault(sight.Node) is not { } known || known.After(sight, known.SinceUnixMs, isAlone: false) != known);

    [LoggerMessage(LogLevel.Warning, "Observer {Name}: {Problems}")]
    private partial void LogProblems(string name, string problems);

    [LoggerMessage(LogLevel.Information, "Observer {Name} works again.")]
    private partial void LogRecovered(string name);
}
