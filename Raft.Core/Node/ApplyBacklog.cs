namespace Raft.Core.Node;

/// <summary>
/// Finds that the state machine does not keep up. A burst that it works off quickly is no overload. Used by the node's loop only.
/// </summary>
/// <param name="maxEntries">See <see cref="RaftNodeOptions.MaxApplyBacklog"/>.</param>
/// <param name="patienceTicks">How long the oldest entry may wait before the limit applies.</param>
internal sealed class ApplyBacklog(ulong maxEntries, int patienceTicks)
{
    private readonly Queue<ulong> _applicableByTick = new();
    private ulong _overdue;

    public void Tick(ulong applicable)
    {
        _applicableByTick.Enqueue(applicable);
        _overdue = _applicableByTick.Count > patienceTicks ? _applicableByTick.Dequeue() : 0;
    }

    public bool IsOverloaded(ulong applied, ulong last) => applied < _overdue && last - applied > maxEntries;
}
