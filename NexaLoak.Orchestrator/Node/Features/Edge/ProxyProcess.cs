using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>One run of HAProxy, as a child of this process or in the data plane.</summary>
internal sealed class ProxyProcess
{
    private readonly Func<Task> _stop;

    private ProxyProcess(int pid, Task<string> exited, Func<Task> stop) => (Pid, Exited, _stop) = (pid, exited, stop);

    /// <summary>Its process ID.</summary>
    public int Pid { get; }

    /// <summary>Completes with its last line of output when it has exited.</summary>
    public Task<string> Exited { get; }

    /// <summary>A child of this process.</summary>
    public static ProxyProcess Of(ChildProcess child) => new(child.Pid, WaitAsync(child), () => child.DisposeAsync().AsTask());

    /// <summary>The one in the data plane, which is watched until the node stops.</summary>
    public static ProxyProcess Of(DataPlaneClient dataPlane, int pid, CancellationToken stopping) =>
        new(pid, WaitAsync(dataPlane, stopping), () => dataPlane.StopAsync(DataPlaneClient.EdgeProxy));

    /// <summary>Kills it, and waits for its exit.</summary>
    public Task StopAsync() => _stop();

    private static async Task<string> WaitAsync(ChildProcess child)
    {
        await child.Exited;
        return new ProgramOutcome(false, child.LastLines).LastLine;
    }

    private static async Task<string> WaitAsync(DataPlaneClient dataPlane, CancellationToken stopping) =>
        await dataPlane.WaitForExitAsync(DataPlaneClient.EdgeProxy, stopping) is { Pid: > 0 } end
            ? end.LastLine
            : $"{DataPlaneClient.Unit} has stopped.";
}
