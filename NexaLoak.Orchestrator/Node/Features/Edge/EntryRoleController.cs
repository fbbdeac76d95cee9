using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Restarts the node in its other role when the fleet turns it into an entry server, or back.</summary>
internal sealed partial class EntryRoleController(
    NodeDescription self,
    Standing standing,
    FleetState state,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<EntryRoleController> logger
) : Controller(time, logger)
{
    /// <inheritdoc/>
    public override Placement Placement => Placement.ExitNodes;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Nodes);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (state.View.Fleet.FindServer(self.Name) is { Role: var role } && (role == ServerRole.Entry) != self.IsEntry)
        {
            standing.SetEntry(role == ServerRole.Entry);
            LogRestarting(self.Name, standing.Role);
            Complete();
            lifetime.StopApplication();
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Information, "{Node} restarts in the role '{Role}'.")]
    private partial void LogRestarting(string node, string role);
}
