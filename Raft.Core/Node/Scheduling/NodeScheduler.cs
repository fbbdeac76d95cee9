using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Raft.Core.Node.Scheduling;

/// <summary>The source of all concurrency and randomness in a node. The simulator overrides it to run nodes on one thread.</summary>
internal class NodeScheduler
{
    /// <summary>Uses the thread pool and the system's random numbers.</summary>
    public static NodeScheduler Default { get; } = new();

    /// <summary>Options for tasks that the node completes and callers await.</summary>
    public virtual TaskCreationOptions CompletionOptions => TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>A clock that stops while the machine is suspended.</summary>
    public virtual TimeProvider AwakeTime => TimeProvider.System;

    /// <summary>Runs the item later, never within this call.</summary>
    public virtual void Post(NodeWork kind, IThreadPoolWorkItem item) => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);

    /// <summary>A delay whose cancellation continues on the thread pool.</summary>
    public virtual Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken)
        => Task.Delay(delay, time, cancellationToken);

    /// <summary>Cancels at once, and runs the callbacks on the thread pool.</summary>
    public virtual Task CancelAsync(CancellationTokenSource source) => source.CancelAsync();

    /// <summary>Posted work has waited for more than a tick.</summary>
    /// <returns>True when the thread pool begins to grow.</returns>
    public virtual bool AddThreads() => ThreadPoolGrowth.Grow();

    public virtual ulong NextRandom()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomNumberGenerator.Fill(bytes);
        return BinaryPrimitives.ReadUInt64LittleEndian(bytes);
    }

    /// <summary>Awaiting the result continues the method as work of the given kind.</summary>
    public WakeSignal SwitchTo(NodeWork kind)
    {
        var signal = new WakeSignal(this, kind);
        signal.Set();
        return signal;
    }
}
