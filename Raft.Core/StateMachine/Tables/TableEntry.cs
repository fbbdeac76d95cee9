namespace Raft.Core.StateMachine.Tables;

/// <summary>What one version of a table has for a key.</summary>
/// <param name="Key">The key as it is stored, or as it was looked up if it is absent.</param>
/// <param name="Value">The default if the key is absent.</param>
/// <param name="Hash">See <see cref="HashOf"/>.</param>
/// <param name="Slot">Its position in the order of insertion; negative if the key is absent.</param>
internal readonly record struct TableEntry<TKey, TValue>(TKey Key, TValue Value, int Hash, int Slot)
    where TKey : notnull
{
    public bool IsPresent => Slot >= 0;

    public static TableEntry<TKey, TValue> Absent(TKey key, int hash) => new(key, default!, hash, Slot: -1);

    /// <summary>Mixed with a seed of this process, so that clients cannot choose numbers that fall into neighboring cells.</summary>
    public static int HashOf(TKey key) => HashCode.Combine(EqualityComparer<TKey>.Default.GetHashCode(key));

    public bool HasKey(TKey key, int hash) => Hash == hash && EqualityComparer<TKey>.Default.Equals(Key, key);
}
