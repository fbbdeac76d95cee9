using System.Collections.Concurrent;
using Raft.Core.Node.Scheduling;

namespace NexaLoak.Tests.Node;

/// <summary>Runs the work of nodes on the test's thread, so that it does not depend on the load of the machine.</summary>
internal sealed class ManualScheduler : NodeScheduler
{
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _work = new();
    private readonly ManualTimeProvider _time = new();

    public override TaskCreationOptions CompletionOptions => TaskCreationOptions.None;

    public override TimeProvider AwakeTime => _time;

    public override void Post(NodeWork kind, IThreadPoolWorkItem item) => _work.Enqueue(item);

    /// <summary>Runs the work that is due, before and after the clock moves.</summary>
    public void Advance(TimeSpan time)
    {
        // With the test framework's synchronization context, continuations would move to the thread pool.
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            RunUntilIdle();
            _time.Advance(time);
            RunUntilIdle();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    public Task AdvanceUntilAsync(TimeSpan step, Func<bool> condition, string what) =>
        Eventually.Holds(
            () =>
            {
                Advance(step);
                return condition();
            },
            what
        );

    private void RunUntilIdle()
    {
        while (_work.TryDequeue(out IThreadPoolWorkItem? item))
        {
            item.Execute();
        }
    }
}
