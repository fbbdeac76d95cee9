using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Runs this server's checks, and reports the results until the state has them. A node that no longer runs its engine has no checks,
/// and withdraws its old results.
/// </summary>
internal sealed class CheckReporter(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    CheckOptions options,
    IProbeBudget budget,
    TimeProvider time,
    ILogger<CheckReporter> logger,
    LocalChecks? checks = null,
    IEntryCheck? entry = null
) : Controller(time, logger)
{
    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(options.Interval).WhenAgreed(state, Command.KindOneofCase.ReportChecks);

    /// <summary>The report of a round; <c>null</c> if the state already has it.</summary>
    public static ReportChecks? ReportOf(CheckRound round, ServerChecks known)
    {
        if (round.IsInconclusive)
        {
            return known.IsInconclusive ? null : new ReportChecks { IsInconclusive = true };
        }

        CheckResult[] results =
        [
            .. round.Results.Select(result => result with { Detail = FleetRules.ToText(result.Detail, CheckCommands.MaxTextLength) }),
        ];
        return !known.IsInconclusive && known.Results.Select(result => result with { SinceUnixMs = 0 }).SequenceEqual(results)
            ? null
            : new ReportChecks { Results = { results.Select(result => result.ToRecord()) } };
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // Without a leader nobody judges, and while the log is replayed the users are outdated.
        if (!raft.Status.IsReady)
        {
            return;
        }

        FleetData fleet = state.View.Fleet;
        if (fleet.NodeByRaftId(raft.Id.Value) is not { Name: var self })
        {
            return;
        }

        CheckRound? round = checks is null
            ? new CheckRound(entry is null ? [] : [await entry.RunAsync(cancellationToken)])
            : await checks.RunAsync(fleet.Users, budget.IntervalOf(fleet, self), cancellationToken);
        if (round is not null && ReportOf(round, state.View.Fleet.ChecksOf(self)) is { } report)
        {
            proposer.TryForward(new Command { ReportChecks = report });
        }
    }
}
