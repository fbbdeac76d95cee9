namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Operations on the state that need a clock, which the State project does not have.</summary>
internal static class FleetStateExtensions
{
    /// <summary>Waits until a condition holds; false after the time limit.</summary>
    public static async Task<bool> WaitAsync(
        this FleetState state,
        Func<FleetData, bool> holds,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        either.CancelAfter(limit);
        FleetView view = state.View;
        try
        {
            while (!holds(view.Fleet))
            {
                view = await state.WaitForChangeAsync(view.AppliedIndex, either.Token).ConfigureAwait(false);
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
