using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>One run of the site's process, as a child of the node or in the data plane.</summary>
/// <param name="Label">Identifies its settings and its program.</param>
/// <param name="StartedAt">When it was started or adopted, as a monotonic timestamp.</param>
/// <param name="Exited">Completes with its last line of output when it has exited.</param>
/// <param name="StopAsync">Kills it, and waits for its exit.</param>
internal sealed record SiteProcess(string Label, long StartedAt, Task<string> Exited, Func<Task> StopAsync)
{
    /// <summary>A child of this process.</summary>
    public static SiteProcess Of(ChildProcess child, string label, long now) =>
        new(label, now, WaitAsync(child), () => child.DisposeAsync().AsTask());

    /// <summary>The one in the data plane, which is watched until the token is cancelled.</summary>
    public static SiteProcess Of(DataPlaneClient dataPlane, string label, long now, CancellationToken watching) =>
        new(label, now, WaitAsync(dataPlane, watching), () => dataPlane.StopAsync(DataPlaneClient.Site));

    private static async Task<string> WaitAsync(ChildProcess child)
    {
        await child.Exited;
        return new ProgramOutcome(false, child.LastLines).LastLine;
    }

    private static async Task<string> WaitAsync(DataPlaneClient dataPlane, CancellationToken watching)
    {
        try
        {
            return await dataPlane.WaitForExitAsync(DataPlaneClient.Site, watching) is { Pid: > 0 } end
                ? end.LastLine
                : $"{DataPlaneClient.Unit} has stopped.";
        }
        catch (OperatorException error)
        {
            return error.Message;
        }
    }
}
