using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Keeps <see cref="SavedUsers"/> up to date.</summary>
internal sealed class SavedUsersController(
    SavedUsers saved,
    FleetState state,
    Standing standing,
    TimeProvider time,
    ILogger<SavedUsersController> logger
) : Controller(time, logger)
{
    /// <inheritdoc/>
    public override Placement Placement => Placement.ExitNodes;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Users).When(state, fleet => !fleet.Nodes.IsEmpty);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        saved.Write(state.View.Fleet.Users);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync()
    {
        // A voter does not update the list, and may become an exit node again much later.
        if (standing.Votes)
        {
            saved.Delete();
        }

        return Task.CompletedTask;
    }
}
