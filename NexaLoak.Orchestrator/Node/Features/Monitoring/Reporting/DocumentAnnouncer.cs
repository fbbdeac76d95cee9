using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Reporting;

/// <summary>Tells the fleet by which document this server's VPN service runs, and why not by the newest, so that every node can show it.</summary>
internal sealed class DocumentAnnouncer(
    IVpnReporter vpn, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<DocumentAnnouncer> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // A state that is behind does not show what this node said last.
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady
            || !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportDocument)
            || fleet.NodeByRaftId(raft.Id.Value) is not { } self)
        {
            return Task.CompletedTask;
        }

        DocumentUse known = fleet.DocumentUses.GetValueOrDefault(self.Name, DocumentUse.None);
        DocumentUse now = Use(vpn.Report, known);
        if (now != known)
        {
            proposer.TryForward(new Command { ReportDocument = new ReportDocument { Version = now.Version, Refusal = now.Refusal } });
        }

        return Task.CompletedTask;
    }

    // Until the node has taken in a document since its start, the service goes on as before.
    private static DocumentUse Use(VpnReport own, DocumentUse known) => own switch
    {
        { State: VpnServiceState.Elsewhere } => DocumentUse.None,
        { DocumentVersion: 0, DocumentError: "" } => known,
        { DocumentVersion: 0 } => known with { Refusal = own.DocumentError },
        _ => new DocumentUse(own.DocumentVersion, own.DocumentError),
    };
}
