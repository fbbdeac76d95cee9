namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>An immutable index from numeric keys to user numbers. A user may have several keys, and a key several users.</summary>
/// <param name="KeysOf">A user's keys.</param>
internal sealed record UserIndex(Func<FleetUser, long[]> KeysOf)
{
    private PagedMap<(long Key, ulong User), bool> Entries { get; init; } = new();

    /// <summary>The entries whose key is at least <paramref name="first"/>, by key and then by user number.</summary>
    public IEnumerable<(long Key, ulong User)> From(long first) => Entries.From((first, 0)).Select(entry => entry.Key);

    /// <summary>The index after users have changed.</summary>
    public UserIndex After(IEnumerable<(FleetUser? Before, FleetUser? After)> changes)
    {
        PagedMap<(long Key, ulong User), bool>.Editor entries = Entries.Edit();
        List<(long, ulong)> added = [];
        foreach ((FleetUser? before, FleetUser? after) in changes)
        {
            long[] old = before is null ? [] : KeysOf(before);
            long[] current = after is null ? [] : KeysOf(after);
            if (before?.Number != after?.Number || !old.AsSpan().SequenceEqual(current))
            {
                Array.ForEach(old, key => entries.Remove((key, before!.Number)));
                Array.ForEach(current, key => added.Add((key, after!.Number)));
            }
        }

        // After all removals, because a renamed user is removed under one name and added under another.
        added.Sort();
        added.ForEach(entry => entries.Set(entry, true));
        return this with { Entries = entries.Commit() };
    }
}
