using System.Collections.Immutable;
using System.Runtime.InteropServices;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Counts by consecutive hours or days. What is too old falls off the end.</summary>
/// <param name="Newest">Number of the newest hour or day.</param>
/// <param name="Counts">The counts, the newest first.</param>
internal sealed record History(long Newest, ImmutableArray<ulong> Counts)
{
    /// <summary>Before the first one.</summary>
    public static History None { get; } = new(0, []);

    /// <summary>
    /// The counts that a jump in time has moved out of the window, in ascending order. They return with the time, and are dropped only
    /// when more hours or days have a count than are kept.
    /// </summary>
    public ImmutableArray<HistorySlot> Outside { get; init; } = [];

    /// <summary>The hours or days that have a count.</summary>
    public IEnumerable<HistorySlot> Slots =>
        Counts.Select((count, place) => new HistorySlot(Newest - place, count)).Where(slot => slot.Count > 0).Concat(Outside);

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
        return this with { Newest = newest, Counts = [.. counts] };
    }

    /// <summary>Like <see cref="Add(long, ulong, int)"/>, but a wrong time neither erases counts nor keeps later ones out.</summary>
    /// <param name="at">The number of the hour or day.</param>
    /// <param name="count">How much.</param>
    /// <param name="now">The number of the present hour or day.</param>
    /// <param name="length">How many are kept.</param>
    public History Record(long at, ulong count, long now, int length) =>
        count == 0 ? this
        : at > Newest ? Of(Slots.Append(new HistorySlot(at, count)), at, length)
        : Newest > now && at <= Newest - length ? Of(Slots.Append(new HistorySlot(at, count)), now, length)
        : Add(at, count, length);

    /// <summary>Both together, without erasing either if they are far apart.</summary>
    public History Merge(History other, long now, int length) => other.Counts.IsEmpty ? this : Of(Slots.Concat(other.Slots), now, length);

    /// <summary>The history as a reader sees it at an hour or day: nothing later, and all that is recent.</summary>
    public History AsOf(long now, int length) =>
        Newest > now || Outside.Any(slot => slot.At <= now && slot.At > now - length) ? Of(Slots, now, length) : this;

    /// <summary>Takes back an amount whose hours or days are not known, from the largest counts first.</summary>
    public History Without(ulong amount, int length)
    {
        List<HistorySlot> left = [];
        foreach (HistorySlot slot in Slots.OrderByDescending(slot => slot.Count))
        {
            ulong taken = Math.Min(amount, slot.Count);
            amount -= taken;
            left.Add(slot with { Count = slot.Count - taken });
        }

        return left.Count == 0 ? this : Of(left.Where(slot => slot.Count > 0), Newest, length);
    }

    /// <summary>Both together.</summary>
    public History Add(History other, int length) => other.Counts.Select((count, place) => (count, place)).Aggregate(this, (sum, one) => sum.Add(other.Newest - one.place, one.count, length));

    /// <summary>The count of one hour or day; <c>null</c> before the oldest count and after the newest.</summary>
    public ulong? At(long at) => at <= Newest && Newest - at < Counts.Length ? Counts[(int)(Newest - at)] : null;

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
    public HistoryRecord? ToRecord() => Counts.IsEmpty ? null : new HistoryRecord
    {
        Newest = Newest,
        Counts = { Counts },
        Outside = { Outside.Select(slot => slot.At) },
        OutsideCounts = { Outside.Select(slot => slot.Count) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static History From(HistoryRecord? record) => record is null ? None : new History(record.Newest, [.. record.Counts])
    {
        Outside = [.. record.Outside.Select((at, place) => new HistorySlot(at, record.OutsideCounts[place]))],
    };

    /// <summary>The compact form in which each user's history is kept.</summary>
    public byte[] Pack() => Counts.IsEmpty ? []
        : Varints.Pack([(ulong)Newest, (ulong)Counts.Length, .. Counts, .. Outside.SelectMany(slot => (ulong[])[(ulong)slot.At, slot.Count]).ToArray()]);

    /// <summary>What <see cref="Pack"/> was called on.</summary>
    public static History Unpack(ReadOnlySpan<byte> packed)
    {
        if (packed.IsEmpty)
        {
            return None;
        }

        long newest = (long)Varints.Take(ref packed);
        ulong[] counts = new ulong[Varints.Take(ref packed)];
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = Varints.Take(ref packed);
        }

        List<HistorySlot> outside = [];
        while (!packed.IsEmpty)
        {
            outside.Add(new HistorySlot((long)Varints.Take(ref packed), Varints.Take(ref packed)));
        }

        return new History(newest, ImmutableCollectionsMarshal.AsImmutableArray(counts)) { Outside = [.. outside] };
    }

    // The window ends at the given hour or day. Of the rest, the nearest counts are kept.
    private static History Of(IEnumerable<HistorySlot> slots, long newest, int length)
    {
        ulong[] counts = new ulong[length];
        (int used, int room) = (1, length);
        List<HistorySlot> outside = [];
        foreach (HistorySlot slot in slots.OrderBy(slot => slot.At))
        {
            long place = newest - slot.At;
            if (place >= 0 && place < length)
            {
                room -= counts[place] == 0 ? 1 : 0;
                counts[place] += slot.Count;
                used = Math.Max(used, (int)place + 1);
            }
            else if (outside is [.., var last] && last.At == slot.At)
            {
                outside[^1] = last with { Count = last.Count + slot.Count };
            }
            else
            {
                outside.Add(slot);
            }
        }

        return new History(newest, [.. counts.AsSpan(0, used)])
        {
            Outside = [.. outside.OrderBy(slot => Math.Abs(newest - slot.At)).Take(room).OrderBy(slot => slot.At)],
        };
    }
}
