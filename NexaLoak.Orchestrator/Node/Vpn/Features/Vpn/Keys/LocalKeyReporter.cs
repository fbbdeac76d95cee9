using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Keys;

/// <summary>Reports the fingerprints of the engine's REALITY keys from files, so that the fleet can compare them.</summary>
internal sealed class LocalKeyReporter(
    VpnSite site,
    VpnReporter reporter,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<LocalKeyReporter> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).When(state, MayHaveKeys);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        LocalKeys? reported = state.View.Fleet.RealityKeys.Local.GetValueOrDefault(site.Node);
        if (raft.Status.IsReady && reporter.LocalKeys is { } keys && !keys.Matches(reported))
        {
            var report = new ReportLocalKeys { Version = keys.Version, Fingerprints = { keys.Fingerprints } };
            proposer.TryForward(new Command { ReportLocalKeys = report });
        }

        return Task.CompletedTask;
    }

    private bool MayHaveKeys(FleetData fleet) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportLocalKeys)
        && (
            fleet.RealityKeys.Local.ContainsKey(site.Node)
            || fleet.DocumentOn(site.Node).Text.Contains(Placeholders.FilePrefix, StringComparison.Ordinal)
        );
}
