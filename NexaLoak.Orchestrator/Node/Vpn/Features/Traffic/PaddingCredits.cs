namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Probes' padding and frozen connections' data, which the engine counts as the user's download. Thread-safe.</summary>
internal sealed class PaddingCredits(TimeProvider time)
{
    /// <summary>The most for one user within a minute. A client could otherwise abort probes to collect free traffic.</summary>
    public const long MaxBytes = 2 << 20;

    // The engine is read several times in this period. It never counts the rest of a padding whose connection has frozen.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, List<Credit>> _credits = [];

    /// <summary>Call this before the engine gets the padding.</summary>
    public void Add(ulong user, int bytes)
    {
        lock (_lock)
        {
            List<Credit> credits = _credits.GetValueOrDefault(user) ?? (_credits[user] = []);
            credits.RemoveAll(HasExpired);
            if (credits.Sum(credit => credit.Bytes) + bytes <= MaxBytes)
            {
                credits.Add(new Credit(bytes, time.GetTimestamp()));
            }
        }
    }

    /// <summary>Moves the padding in a reading to user 0, so that it counts only as the server's traffic.</summary>
    public List<(ulong User, ulong Up, ulong Down)> Deduct(IEnumerable<(ulong User, ulong Up, ulong Down)> reading)
    {
        lock (_lock)
        {
            List<(ulong User, ulong Up, ulong Down)> charges = [];
            foreach ((ulong user, ulong up, ulong down) in reading)
            {
                ulong padding = Spend(user, down);
                charges.AddRange(padding == 0 ? [(user, up, down)] : [(user, up, down - padding), (0, 0, padding)]);
            }

            // Only now, because a late reading may still contain an old padding.
            foreach ((ulong user, _) in _credits.Where(one => one.Value.TrueForAll(HasExpired)))
            {
                _credits.Remove(user);
            }

            charges.RemoveAll(charge => charge is { Up: 0, Down: 0 });
            return charges;
        }
    }

    private ulong Spend(ulong user, ulong limit)
    {
        ulong spent = 0;
        foreach (Credit credit in _credits.GetValueOrDefault(user) ?? Enumerable.Empty<Credit>())
        {
            ulong part = Math.Min(credit.Unspent, limit - spent);
            (credit.Unspent, spent) = (credit.Unspent - part, spent + part);
        }

        return spent;
    }

    private bool HasExpired(Credit credit) => time.GetElapsedTime(credit.AddedAt) >= Lifetime;

    private sealed class Credit(int bytes, long addedAt)
    {
        public long Bytes { get; } = bytes;

        public long AddedAt { get; } = addedAt;

        public ulong Unspent { get; set; } = (ulong)bytes;
    }
}
