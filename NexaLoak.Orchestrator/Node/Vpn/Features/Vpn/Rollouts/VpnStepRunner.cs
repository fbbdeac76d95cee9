using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>
/// Carries out this server's step of a rollout: check, drain, ask for the candidate, check again, and report. The candidate itself is
/// applied by <see cref="VpnConfigController"/>, which follows the state.
/// </summary>
internal sealed class VpnStepRunner(
    VpnSite site,
    IStepChecks checks,
    RestartDrain drain,
    PlannerInbox requests,
    VpnReporter reporter,
    CertificateFile certificate,
    VpnConfigurator configurator,
    EngineShelf engines,
    EngineSupervisor supervisor,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<VpnStepRunner> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // Short, so that a bad change is rolled back within a minute.
    private static readonly TimeSpan CanaryDrainTimeout = TimeSpan.FromSeconds(15);

    // A regression counts once it has been seen at least twice, and for this long.
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(8);

    // The same on a server that lacks CPU, as when its users reconnect after the restart.
    private static readonly TimeSpan OverloadedRetryPeriod = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger
            .OnChange(state, fleet => fleet.VpnRollout, Interval)
            .When(state, fleet => fleet.VpnRollout.Steps.GetValueOrDefault(site.Node) is { IsOpen: true });

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        VpnRollout rollout = state.View.Fleet.VpnRollout;
        switch (raft.Status.IsReady ? rollout.Steps.GetValueOrDefault(site.Node)?.Phase : null)
        {
            case VpnStepPhase.Selected when new GeoFolder(site).HasFilesOf(rollout.Document ?? VpnDocument.None):
                await UpdateAsync(rollout, cancellationToken);
                break;
            case VpnStepPhase.Testing:
                await TestAsync(rollout.Number, cancellationToken);
                break;
        }
    }

    private static ReportVpnStep Failed(string cause) => new() { Phase = VpnStepPhase.Failed, Cause = FleetRules.ToText(cause) };

    private async Task UpdateAsync(VpnRollout rollout, CancellationToken cancellationToken)
    {
        // One failed request must not make a working server look broken, which would let any change pass.
        CheckResults before = await checks.RunAsync(cancellationToken);
        before = before.IsBroken ? await checks.RunAsync(cancellationToken) : before;
        if (before.IsBroken && (before.PortFailure.Length == 0 ? before.IsInconclusive : supervisor.IsStarting))
        {
            // Neither must a slow start or a lack of CPU. The next pass tries again, until the leader skips this server.
            return;
        }

        bool isCanary = !rollout.Steps.Keys.Any(rollout.RunsCandidate);
        using RestartDrain.Lease lease = await drain.BeginAsync(
            isCanary ? CanaryDrainTimeout : RestartDrain.DefaultTimeout,
            fleet => !before.IsBroken && IsIn(fleet, rollout.Number, VpnStepPhase.Selected),
            cancellationToken
        );
        var ready = new ReportVpnStep
        {
            Phase = VpnStepPhase.Testing,
            Baseline = { before.Passed },
            IsBroken = before.IsBroken,
        };
        await ReportAsync(rollout.Number, VpnStepPhase.Selected, ready, cancellationToken);
        await TestAsync(rollout.Number, cancellationToken);
    }

    private async Task TestAsync(ulong number, CancellationToken cancellationToken)
    {
        for (FleetData fleet = state.View.Fleet; IsIn(fleet, number, VpnStepPhase.Testing); fleet = state.View.Fleet)
        {
            if (await JudgeAsync(fleet, cancellationToken) is { } verdict)
            {
                bool hasFailed = verdict.Phase is VpnStepPhase.Failed;
                if (hasFailed)
                {
                    requests.Update(pending => pending with { RejectedRollout = number });
                }

                await ReportAsync(number, VpnStepPhase.Testing, verdict, cancellationToken);
                if (hasFailed && fleet.RestartDrains.Contains(site.Node))
                {
                    // The drain ends when this returns, so wait until the stable revision serves again.
                    await CompareAsync(fleet.VpnRollout, cancellationToken);
                }

                return;
            }

            await Task.Delay(PollInterval, Time, cancellationToken);
        }
    }

    /// <returns><c>null</c> while the candidate is being applied.</returns>
    private async Task<ReportVpnStep?> JudgeAsync(FleetData fleet, CancellationToken cancellationToken)
    {
        VpnRollout rollout = fleet.VpnRollout;
        ConfigAttempt? attempt = reporter.Attempt;
        if (rollout.Engine.Length > 0)
        {
            // Another kind of engine comes with a config of its own.
            EngineKind? kind = EngineKinds.In(rollout.Engine);
            if (kind != EngineKinds.In(fleet.Engine.Name) && (attempt?.Engine != kind || attempt is { Error.Length: > 0 }))
            {
                return attempt is not null && attempt.Engine == kind ? Failed(attempt.Error) : null;
            }

            bool isRunning = engines.Running?.Name == rollout.Engine && !engines.IsChanging;
            return engines.FailureOf(rollout.Engine) is { } failure ? Failed(failure)
                : isRunning ? await CompareAsync(rollout, cancellationToken)
                : null;
        }

        return attempt?.Version != fleet.DocumentOn(site.Node).Version || attempt.Certificate != certificate.Content ? null
            : attempt.RealityKey != configurator.RealityKey || attempt.AdminCertificate != configurator.AdminCertificateIn(fleet) ? null
            : attempt.HasCrashed ? Failed(attempt.Error)
            : attempt.Error.Length > 0 ? new ReportVpnStep { Phase = VpnStepPhase.Skipped, Cause = FleetRules.ToText(attempt.Error) }
            : await CompareAsync(rollout, cancellationToken);
    }

    private async Task<ReportVpnStep> CompareAsync(VpnRollout rollout, CancellationToken cancellationToken)
    {
        long began = Time.GetTimestamp();
        TimeSpan period = RetryPeriod;
        for (bool isRetry = false; ; isRetry = true)
        {
            CheckResults after = await checks.RunAsync(cancellationToken);
            if (after.FindRegression(rollout.Steps[site.Node].Baseline) is not { } regression)
            {
                return new ReportVpnStep { Phase = VpnStepPhase.Passed, IsBroken = after.IsBroken };
            }

            period = after.IsInconclusive ? OverloadedRetryPeriod : period;
            if (isRetry && Time.GetElapsedTime(began) >= period)
            {
                return Conclude(rollout, after, regression);
            }

            await Task.Delay(Interval, Time, cancellationToken);
        }
    }

    // An overloaded engine accepts requests. If another server has proved the change, a rollback would only restart both once more.
    private ReportVpnStep Conclude(VpnRollout rollout, CheckResults after, string regression)
    {
        if (after is not { IsInconclusive: true, PortFailure: "" } || !Overload.IsReported(state.View.Fleet, site.Node))
        {
            return Failed($"{site.Node} failed a check that it passed before the change: {regression}");
        }

        return rollout.Steps.Values.Any(step => step is { Phase: VpnStepPhase.Passed, ServedBefore: true })
            ? new ReportVpnStep { Phase = VpnStepPhase.Passed }
            : Failed($"{site.Node} failed a check after the change, possibly only because it lacks CPU: {regression}");
    }

    // A report can be lost, so it is repeated until the step has left its phase.
    private async Task ReportAsync(ulong number, VpnStepPhase from, ReportVpnStep report, CancellationToken cancellationToken)
    {
        report.Number = number;
        while (IsIn(state.View.Fleet, number, from))
        {
            proposer.TryForward(new Command { ReportVpnStep = report });
            await state.WaitAsync(fleet => !IsIn(fleet, number, from), Interval, Time, cancellationToken);
        }
    }

    private bool IsIn(FleetData fleet, ulong number, VpnStepPhase phase) =>
        fleet.VpnRollout.Number == number && fleet.VpnRollout.Steps.GetValueOrDefault(site.Node)?.Phase == phase;
}
