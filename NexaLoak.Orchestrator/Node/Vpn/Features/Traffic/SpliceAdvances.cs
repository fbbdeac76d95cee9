namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>
/// Charges users in advance for spliced downloads, which Xray counts only when they end. An advance is a lower bound of what the
/// engine has yet to count, and later counts are set off against it, so the total ends up equal to the engine's.
/// </summary>
internal static class SpliceAdvances
{
    // A socket also carries the framing of traffic that the engine counts at once. That is at most one byte in this many.
    private const int BytesPerFramingByte = 4;

    /// <summary>Updates the advances, and returns the traffic to charge.</summary>
    /// <param name="advances">The bytes that each user has been charged beyond the engine's count.</param>
    /// <param name="counted">What the engine has counted since the last reading.</param>
    /// <param name="writes">What the engine has written to sockets within that time.</param>
    /// <param name="uncounted">What the engine has certainly not counted yet, by user. An advance never falls below it.</param>
    public static List<(ulong User, ulong Up, ulong Down)> Settle(
        IDictionary<ulong, long> advances,
        IEnumerable<(ulong User, ulong Up, ulong Down)> counted,
        IEnumerable<SocketWrite> writes,
        IReadOnlyDictionary<ulong, long> uncounted
    )
    {
        List<(ulong User, ulong Up, ulong Down)> charges = [];
        ILookup<ulong, long> written = writes.ToLookup(write => write.User, write => write.Bytes);
        Dictionary<ulong, long> downloads = advances.Keys.Union(written.Select(user => user.Key)).ToDictionary(user => user, _ => 0L);
        foreach ((ulong user, ulong up, ulong down) in counted)
        {
            bool isSettled = downloads.TryGetValue(user, out long sum);
            charges.Add((user, up, isSettled ? 0 : down));
            if (isSettled)
            {
                downloads[user] = sum + (long)down;
            }
        }

        foreach ((ulong user, long down) in downloads)
        {
            advances.Remove(user, out long advance);
            long payload = Math.Max(written[user].Sum() - (down / BytesPerFramingByte), 0);
            long charge = Math.Max(payload, down + uncounted.GetValueOrDefault(user) - advance);
            charges.Add((user, 0, (ulong)charge));
            if (advance + charge - down is > 0 and var rest)
            {
                advances[user] = rest;
            }
        }

        charges.RemoveAll(charge => charge is { Up: 0, Down: 0 });
        return charges;
    }
}
