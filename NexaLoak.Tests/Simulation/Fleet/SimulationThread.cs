namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>
/// Keeps a run on the thread that began it. Without a synchronization context, a task continues on the thread that completes it, so
/// production code resumes exactly when the simulation fires its timer or announces a new state.
/// </summary>
internal sealed class SimulationThread : IDisposable
{
    private static readonly TimeSpan HangTimeout = TimeSpan.FromMinutes(2);

    private readonly SynchronizationContext? _context = SynchronizationContext.Current;
    private readonly int _id = Environment.CurrentManagedThreadId;
    private volatile bool _isWaiting;

    public SimulationThread() => SynchronizationContext.SetSynchronizationContext(null);

    public void Dispose() => SynchronizationContext.SetSynchronizationContext(_context);

    public void RequireCurrent()
    {
        if (Environment.CurrentManagedThreadId != _id && !_isWaiting)
        {
            throw new InvalidOperationException("The production code has left the simulation's thread. Replace its I/O with a model.");
        }
    }

    /// <summary>A cancelled delay continues on the thread pool, so the simulation stands still until the work has ended.</summary>
    public void Cancel(CancellationTokenSource source, Task work, Func<Task>? cleanUp = null)
    {
        _isWaiting = true;
        source.Cancel();
        Wait(work);
        Wait(cleanUp?.Invoke() ?? Task.CompletedTask).Finish();
        _isWaiting = false;
    }

    private static Task Wait(Task task) =>
        Task.WaitAny([task], HangTimeout) == 0 ? task : throw new TimeoutException("The production code ignores a cancellation.");
}
