namespace Raft.Core.Log;

/// <summary>
/// Things that may be used again once nobody looks at them any more. Each is retired under the number of the newest <see cref="Consensus.Ready"/> that may have
/// handed it out, and is free when the driver has released that one. Until its first release nothing is held: a driver that never releases leaves all
/// to the garbage collector, and what waited here would keep commands alive.
/// </summary>
/// <param name="capacity">Most that wait, and most that are free.</param>
/// <param name="empty">Done to each when it becomes free.</param>
internal sealed class RecycleBin<T>(int capacity, Action<T> empty)
    where T : class
{
    private readonly Queue<(T Item, ulong Number)> _retired = new();
    private readonly Stack<T> _free = new();
    private bool _isReleasing;

    public void Retire(T item, ulong number)
    {
        if (!_isReleasing)
        {
            return;
        }

        if (_retired.Count == capacity)
        {
            _retired.Dequeue();
        }

        _retired.Enqueue((item, number));
    }

    /// <summary>Everything that was retired under <paramref name="number"/> or a lower one is free.</summary>
    public void Release(ulong number)
    {
        _isReleasing = true;
        while (_retired.TryPeek(out (T Item, ulong Number) oldest) && oldest.Number <= number)
        {
            _retired.Dequeue();
            if (_free.Count < capacity)
            {
                empty(oldest.Item);
                _free.Push(oldest.Item);
            }
        }
    }

    public T? Take() => _free.TryPop(out T? item) ? item : null;
}
