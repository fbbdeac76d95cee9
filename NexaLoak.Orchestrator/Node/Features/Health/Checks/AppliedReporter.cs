using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Reports the users and the key that this server's engine runs with, until the state has them.</summary>
internal sealed class AppliedReporter(
    VpnReporter vpn,
    EngineLoad load,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<AppliedReporter> logger
) : Controller(time, logger)
{
    /// <summary>The pause after a report, so that a stream of user changes does not cost a log entry per server and change.</summary>
    public static readonly TimeSpan MinPause = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // An update of the users that lasts for this many intervals is late.
    private const int SlowUpdateIntervals = 10;

    private (AppliedState? State, long Since) _stored;
    private (string PrivateKey, string Fingerprint)? _key;
    private int _updatingIntervals;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.ReportApplied);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (_updatingIntervals >= SlowUpdateIntervals)
        {
            await load.MeasureAsync(cancellationToken);
        }

        if (vpn.Attempt is { Error: "", RealityKey: var key } && key != _key?.PrivateKey)
        {
            _key = (key, RealityKey.Parse(key)?.Fingerprint ?? "");
        }

        FleetData fleet = state.View.Fleet;

        // The leader waits for a server whose reports keep changing. An update that ends within one interval needs no such report.
        ulong progress = _updatingIntervals > 0 ? load.UpdatedUsers : 0;
        _updatingIntervals = load.UpdatedUsers > 0 ? _updatingIntervals + 1 : 0;
        ulong? digest = progress > 0 ? progress : vpn.Users?.AccessDigest;
        if (!raft.Status.IsReady || digest is not { } users || fleet.NodeByRaftId(raft.Id.Value) is not { Name: var self })
        {
            return;
        }

        AppliedState? stored = fleet.ChecksOf(self).Applied;
        _stored = stored == _stored.State ? _stored : (stored, Time.GetTimestamp());

        // Until the node has applied a config since its start, the engine keeps the key that it had.
        var applied = new AppliedState(users, _key?.Fingerprint ?? stored?.RealityKey ?? "");
        if (applied != stored && (stored is null || Time.GetElapsedTime(_stored.Since) >= MinPause))
        {
            proposer.TryForward(new Command { ReportApplied = applied.ToReport() });
        }
    }
}
