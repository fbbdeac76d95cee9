namespace Raft.Core.Groups.Runtime;

/// <summary>Wakes all waiters when something has changed. Take <see cref="Next"/> before you look at the state. Thread-safe.</summary>
internal sealed class ChangeSignal(TaskCreationOptions options)
{
    private TaskCompletionSource _next = new(options);

    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new TaskCompletionSource(options)).SetResult();

    public async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (Task next = Next; !condition(); next = Next)
        {
            await next.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
