using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>A controller whose pass is given by the test.</summary>
internal sealed class ScriptedController(Trigger trigger, Func<CancellationToken, Task> pass, TimeProvider time, ILogger<Controller> logger)
    : Controller(time, logger)
{
    private int _passes;
    private int _shutdowns;

    public int Passes => Volatile.Read(ref _passes);

    public int Shutdowns => Volatile.Read(ref _shutdowns);

    protected override Trigger Trigger => trigger;

    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _passes);
        return pass(cancellationToken);
    }

    protected override Task ShutDownAsync()
    {
        Interlocked.Increment(ref _shutdowns);
        return Task.CompletedTask;
    }
}
