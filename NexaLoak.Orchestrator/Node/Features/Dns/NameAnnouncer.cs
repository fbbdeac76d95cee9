using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>
/// Tells the fleet which name this node is configured with. So every leader serves every configured name, and a change of the configuration can go from
/// server to server.
/// </summary>
internal sealed partial class NameAnnouncer(
    IServiceDomains domains, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<NameAnnouncer> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private string? _refusal;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // Looked at for as long as the node runs: an operator may retire the name while the fleet takes this node for crashed.
        FleetData fleet = state.View.Fleet;
        string name = domains.Main.Name;
        if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ServeName)
            || fleet.NodeByRaftId(raft.Id.Value) is not { } self
            || IsTold(fleet, self, name))
        {
            return Task.CompletedTask;
        }

        // The answer to a forwarded command does not come back, so the reason for a refusal is looked up here.
        string? refusal = NameCommands.WhyNotServe(fleet, name, raft.Id.Value);
        if (refusal is null)
        {
            proposer.TryForward(new Command { ServeName = new ServeName { Name = name } });
        }
        else if (refusal != _refusal)
        {
            LogRefused(name, refusal);
        }

        _refusal = refusal;
        return Task.CompletedTask;
    }

    private static bool IsTold(FleetData fleet, FleetNode self, string name) =>
        (fleet.Names.Served.Contains(name) || fleet.Names.Retired.Contains(name))
        && fleet.Names.Configured.GetValueOrDefault(self.Name) == name;

    [LoggerMessage(LogLevel.Error, "The fleet does not serve {Name}: {Reason}")]
    private partial void LogRefused(string name, string reason);
}
