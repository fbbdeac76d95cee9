namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Operations on the state that need a clock, which the State project does not have.</summary>
internal static class FleetStateExtensions
{
    /// <summary>Waits until a condition holds; false after the time limit.</summary>
    public static Task<bool> WaitAsync(
        this FleetState state,
        Func<FleetData, bool> holds,
        TimeSpan limit,
        CancellationToken cancellationToken
    ) => state.WaitAsync(holds, limit, TimeProvider.System, cancellationToken);

    /// <summary>The same by another clock.</summary>
    public static async Task<bool> WaitAsync(
        this FleetState state,
        Func<FleetData, bool> holds,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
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
