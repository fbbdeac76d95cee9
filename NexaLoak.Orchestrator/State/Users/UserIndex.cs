namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>An immutable index from numeric keys to user numbers. A user may have several keys, and a key several users.</summary>
/// <param name="AddKeys">Passes a user's keys to an action.</param>
/// <param name="HaveSameKeys">A quick test that may also answer no for equal keys.</param>
internal sealed record UserIndex(Action<FleetUser, Action<long>> AddKeys, Func<FleetUser, FleetUser, bool> HaveSameKeys)
{
    private PagedMap<Entry, bool> Entries { get; init; } = new();

    /// <summary>The entries whose key is at least <paramref name="first"/>, by key and then by user number.</summary>
    public IEnumerable<(long Key, ulong User)> From(long first) =>
        Entries.From(new(first, 0)).Select(entry => (entry.Key.Key, entry.Key.User));

    /// <summary>The index after users have changed.</summary>
    public UserIndex After((FleetUser? Before, FleetUser? After)[] changes)
    {
        changes = Array.FindAll(changes, user =>
            user is not ({ } before, { } after) || before.Number != after.Number || !HaveSameKeys(before, after)
        );

        // All removals come first, because a renamed user is removed under one name and added under another.
        PagedMap<Entry, bool>.Editor entries = Entries.Edit();
        Sorted(changes.Select(user => user.Before)).ForEach(entries.Remove);
        Sorted(changes.Select(user => user.After)).ForEach(entry => entries.Set(entry, true));
        return this with { Entries = entries.Commit() };
    }

    private List<Entry> Sorted(IEnumerable<FleetUser?> users)
    {
        List<Entry> entries = [];
        ulong number = 0;
        Action<long> add = key => entries.Add(new(key, number));
        foreach (FleetUser user in users.OfType<FleetUser>())
        {
            number = user.Number;
            AddKeys(user, add);
        }

        entries.Sort();
        return entries;
    }

    private readonly record struct Entry(long Key, ulong User) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => Key != other.Key ? Key.CompareTo(other.Key) : User.CompareTo(other.User);
    }
}
