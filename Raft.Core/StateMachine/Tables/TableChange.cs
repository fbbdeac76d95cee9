namespace Raft.Core.StateMachine.Tables;

/// <summary>
/// A link in a chain of the entries that writes have replaced. Links point from older writes to newer ones, so a link is garbage once no
/// earlier version of the table is in use. The last link is blank, and the next write fills it.
/// </summary>
internal sealed class TableChange<TKey, TValue>
    where TKey : notnull
{
    private volatile TableChange<TKey, TValue>? _next;

    /// <summary>Valid once <see cref="Next"/> is set.</summary>
    public TableEntry<TKey, TValue> Replaced { get; private set; }

    public TableChange<TKey, TValue>? Next => _next;

    public void Fill(in TableEntry<TKey, TValue> replaced, TableChange<TKey, TValue> next)
    {
        Replaced = replaced;
        _next = next;
    }
}
