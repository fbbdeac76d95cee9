using NexaLoak.Orchestrator.Features;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>A controller that runs until it is disposed, and must not have failed by then.</summary>
internal sealed class RunningWork(Controller work) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    public static RunningWork Start(Controller work)
    {
        var running = new RunningWork(work);
        running._running = running.RunAsync();
        return running;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
        work.Dispose();
        Assert.That(work.Health.LastError, Is.Null);
    }

    private async Task RunAsync()
    {
        try
        {
            await work.RunAsync(_stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Told to stop.
        }
    }
}
