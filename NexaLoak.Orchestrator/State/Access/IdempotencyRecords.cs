using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>The requests that callers have sent with an idempotency key. Immutable; its limits are part of the protocol.</summary>
internal sealed class IdempotencyRecords
{
    /// <summary>How long a record is kept.</summary>
    public const long RetentionMs = 24 * TimeSpan.MillisecondsPerHour;

    /// <summary>The largest result that is stored.</summary>
    public const int MaxResultBytes = 32 << 10;

    /// <summary>Beyond this size a caller's oldest records are dropped.</summary>
    public const long MaxBytesPerCaller = 4 << 20;

    /// <summary>Beyond this size the oldest records of the caller with the most bytes are dropped.</summary>
    public const long MaxBytes = 16 << 20;

    private readonly ImmutableSortedDictionary<string, Caller> _callers;

    private IdempotencyRecords(ImmutableSortedDictionary<string, Caller> callers) => _callers = callers;

    /// <summary>No records.</summary>
    public static IdempotencyRecords None { get; } = new(ImmutableSortedDictionary.Create<string, Caller>(StringComparer.Ordinal));

    /// <summary>All records, by caller and age. Do not modify them.</summary>
    public IEnumerable<IdempotencyRecord> All => _callers.Values.SelectMany(caller => caller.Records);

    /// <summary>The inverse of <see cref="All"/>.</summary>
    public static IdempotencyRecords From(IEnumerable<IdempotencyRecord> records) =>
        new(
            None._callers.AddRange(
                from record in records
                group record by record.Key.Caller into own
                select KeyValuePair.Create(own.Key, new Caller([.. own], own.Sum(record => (long)record.CalculateSize())))
            )
        );

    /// <summary>The record under the caller's key, unless it has expired. Its fingerprint may differ.</summary>
    public IdempotencyRecord? Find(IdempotencyKey key, long nowUnixMs) =>
        _callers.GetValueOrDefault(key.Caller)?.Records.FindLast(record => record.Key.Id == key.Id) is { } found
        && !IsExpired(found, nowUnixMs)
            ? found
            : null;

    /// <summary>Adds a record, or gives it its result. The first result stays.</summary>
    public IdempotencyRecords With(IdempotencyKey key, ByteString result, long nowUnixMs)
    {
        IdempotencyRecord? known = Find(key, nowUnixMs);
        if (known is not null && (!known.Result.IsEmpty || known.Key.Fingerprint != key.Fingerprint))
        {
            return this;
        }

        var callers = _callers.ToBuilder();
        Caller own = callers.GetValueOrDefault(key.Caller) ?? new Caller([], 0);
        int replaced = own.Records.FindLastIndex(record => record.Key.Id == key.Id);
        own = replaced < 0 ? own : own.Without(replaced);
        var added = new IdempotencyRecord
        {
            Key = key.Clone(),
            TimeUnixMs = nowUnixMs,
            Result = result,
        };
        callers[key.Caller] = new Caller(own.Records.Add(added), own.Bytes + added.CalculateSize());
        foreach (string name in callers.Keys.ToArray())
        {
            while (
                callers.TryGetValue(name, out Caller? caller)
                && (caller.Bytes > MaxBytesPerCaller || IsExpired(caller.Records[0], nowUnixMs))
            )
            {
                DropOldest(callers, name);
            }
        }

        while (callers.Values.Sum(caller => caller.Bytes) > MaxBytes)
        {
            DropOldest(callers, callers.MaxBy(caller => caller.Value.Bytes).Key);
        }

        return new IdempotencyRecords(callers.ToImmutable());
    }

    private static bool IsExpired(IdempotencyRecord record, long nowUnixMs) => nowUnixMs - record.TimeUnixMs >= RetentionMs;

    private static void DropOldest(ImmutableSortedDictionary<string, Caller>.Builder callers, string name)
    {
        callers[name] = callers[name].Without(0);
        if (callers[name].Records.IsEmpty)
        {
            callers.Remove(name);
        }
    }

    private sealed record Caller(ImmutableList<IdempotencyRecord> Records, long Bytes)
    {
        public Caller Without(int index) => new(Records.RemoveAt(index), Bytes - Records[index].CalculateSize());
    }
}
