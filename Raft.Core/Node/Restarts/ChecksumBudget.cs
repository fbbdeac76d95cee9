namespace Raft.Core.Node.Restarts;

/// <summary>
/// Limits the checksums that a typed state gets between two comparisons to a fixed number of bytes per second, so that their cost depends
/// on neither the state's size nor the load. Thread-safe.
/// </summary>
internal sealed class ChecksumBudget
{
    public const long UnknownSize = long.MaxValue / 2;

    private const long BytesPerSecond = 128 << 10;
    private const long MaxSaved = 2 * BytesPerSecond;
    private const long MaxSmallSize = 16 << 10;

    /// <summary>The fixed cost of a checksum.</summary>
    private const long Overhead = 2 << 10;

    private long _available;
    private long _stateSize;
    private ulong _appliedAtTick;
    private ulong _idleAt;

    /// <summary>The bytes of JSON when the state was last measured.</summary>
    public long StateSize
    {
        get => Volatile.Read(ref _stateSize);
        set => Volatile.Write(ref _stateSize, value);
    }

    /// <summary>A reply can wait for the checksum.</summary>
    public bool IsStateSmall => StateSize <= MaxSmallSize;

    private long Cost => StateSize + Overhead;

    /// <summary>A large state is measured only in a pause, because under load its checksum would be outdated at once.</summary>
    public bool AllowsChecksum(ulong applied) =>
        Volatile.Read(ref _available) >= Cost && (IsStateSmall || Volatile.Read(ref _idleAt) == applied);

    /// <summary>Only the node's loop may call it.</summary>
    public void Tick(TimeSpan elapsed, ulong applied)
    {
        Volatile.Write(ref _idleAt, applied == _appliedAtTick ? applied : 0);
        _appliedAtTick = applied;
        if (Volatile.Read(ref _available) < Math.Max(MaxSaved, Cost))
        {
            Interlocked.Add(ref _available, (long)(elapsed.TotalSeconds * BytesPerSecond));
        }
    }

    /// <summary>Only the apply loop may call it.</summary>
    public void Spend() => Interlocked.Add(ref _available, -Math.Min(Cost, Volatile.Read(ref _available)));
}
