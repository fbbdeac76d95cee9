using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Counts by consecutive hours or days. What is too old falls off the end.</summary>
/// <param name="Newest">Number of the newest hour or day.</param>
/// <param name="Counts">The counts, the newest first.</param>
internal sealed record History(long Newest, ImmutableArray<ulong> Counts)
{
    /// <summary>Before the first one.</summary>
    public static History None { get; } = new(0, []);

    /// <summary>Counts more at an hour or day.</summary>
    /// <param name="at">Its number.</param>
    /// <param name="count">How much.</param>
    /// <param name="length">How many are kept.</param>
    public History Add(long at, ulong count, int length)
    {
        long newest = Counts.IsEmpty ? at : Math.Max(Newest, at);
        long place = newest - at;
        if (count == 0 || place >= length)
        {
            return this;
        }

        long shift = Counts.IsEmpty ? 0 : newest - Newest;
        ulong[] counts = new ulong[Math.Min(length, Math.Max(Counts.Length + shift, place + 1))];
        for (int i = 0; i < Counts.Length && i + shift < counts.Length; i++)
        {
            counts[i + shift] = Counts[i];
        }

        counts[place] += count;
        return new History(newest, [.. counts]);
    }

    /// <summary>Both together.</summary>
    public History Add(History other, int length) => other.Counts.Select((count, place) => (count, place)).Aggregate(this, (sum, one) => sum.Add(other.Newest - one.place, one.count, length));

    /// <summary>What was counted from an hour or day on.</summary>
    public ulong Since(long first)
    {
        ulong sum = 0;
        for (int i = 0; i < Counts.Length && Newest - i >= first; i++)
        {
            sum += Counts[i];
        }

        return sum;
    }

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public HistoryRecord? ToRecord() => Counts.IsEmpty ? null : new HistoryRecord { Newest = Newest, Counts = { Counts } };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static History From(HistoryRecord? record) => record is null ? None : new History(record.Newest, [.. record.Counts]);
}
