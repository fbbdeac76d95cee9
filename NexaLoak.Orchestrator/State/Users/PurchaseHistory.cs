using System.Text;
using Google.Protobuf;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// An account's last purchases. Every user has some, so they stay packed: an entry is a bit mask of the fields that differ from the entry
/// before it, and then those differences. Snapshots store these bytes, so a new field goes after all others.
/// </summary>
internal readonly struct PurchaseHistory : IEquatable<PurchaseHistory>
{
    /// <summary>How many entries are kept.</summary>
    public const int MaxEntries = 5;

    private const int Texts = 4;
    private const int Numbers = 18;
    private const long Day = TimeSpan.MillisecondsPerDay;

    private readonly byte[]? _packed;

    private PurchaseHistory(byte[] packed) => _packed = packed.Length == 0 ? null : packed;

    /// <summary>The entries, the oldest first. Each read unpacks them.</summary>
    public List<PurchaseEntry> Entries
    {
        get
        {
            List<PurchaseEntry> entries = [];
            (string?[] texts, long[] numbers) = (new string?[Texts], new long[Numbers]);
            for (ReadOnlySpan<byte> rest = _packed; !rest.IsEmpty; )
            {
                ulong mask = Varints.Take(ref rest);
                for (int i = 0; i < Texts; i++, mask >>= 1)
                {
                    texts[i] = (mask & 1) == 0 ? texts[i] : TakeText(ref rest);
                }

                for (int i = 0; i < Numbers; i++, mask >>= 1)
                {
                    numbers[i] += (mask & 1) == 0 ? 0 : TakeDifference(ref rest);
                }

                entries.Add(ToEntry(texts, numbers, entries.LastOrDefault()?.UnixMs ?? 0));
            }

            return entries;
        }
    }

    /// <summary>The newest entry; <c>null</c> for none.</summary>
    public PurchaseEntry? Latest => Entries.LastOrDefault();

    public static bool operator ==(PurchaseHistory one, PurchaseHistory other) => one.Equals(other);

    public static bool operator !=(PurchaseHistory one, PurchaseHistory other) => !one.Equals(other);

    /// <summary>Reads it from a snapshot.</summary>
    public static PurchaseHistory From(ByteString packed) => new(packed.ToByteArray());

    /// <summary>Its part of a snapshot.</summary>
    public ByteString ToBytes() => _packed is null ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(_packed);

    /// <summary>The history with a further entry, whose time is moved if it is another entry's ID.</summary>
    public PurchaseHistory Add(PurchaseEntry entry)
    {
        List<PurchaseEntry> entries = Entries;
        while (entries.Exists(other => other.UnixMs == entry.UnixMs))
        {
            entry = entry with { UnixMs = entry.UnixMs + 1 };
        }

        return Pack(entries.Append(entry).TakeLast(MaxEntries));
    }

    /// <summary>The history without its newest entry.</summary>
    public PurchaseHistory WithoutLatest() => Pack(Entries.SkipLast(1));

    /// <inheritdoc/>
    public bool Equals(PurchaseHistory other) => _packed.AsSpan().SequenceEqual(other._packed);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is PurchaseHistory other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => _packed?.Length ?? 0;

    private static PurchaseHistory Pack(IEnumerable<PurchaseEntry> entries)
    {
        List<byte> packed = new(capacity: 256);
        (string?[] lastTexts, long[] lastNumbers, long lastUnixMs) = (new string?[Texts], new long[Numbers], 0);
        foreach (PurchaseEntry entry in entries)
        {
            (string?[] texts, long[] numbers) = (TextsOf(entry), NumbersOf(entry, lastUnixMs));
            (ulong mask, int start) = (0, packed.Count);
            for (int i = 0; i < Texts; i++)
            {
                if (texts[i] != lastTexts[i])
                {
                    mask |= 1UL << i;
                    AddText(packed, texts[i]);
                }
            }

            for (int i = 0; i < Numbers; i++)
            {
                if (numbers[i] != lastNumbers[i])
                {
                    mask |= 1UL << (Texts + i);
                    AddDifference(packed, numbers[i] - lastNumbers[i]);
                }
            }

            packed.InsertRange(start, Varints.Pack([mask]));
            (lastTexts, lastNumbers, lastUnixMs) = (texts, numbers, entry.UnixMs);
        }

        return new PurchaseHistory([.. packed]);
    }

    private static string?[] TextsOf(PurchaseEntry entry) => [entry.Author, entry.Plan, entry.OldPlan, entry.OldGroups];

    // The fields that change most often come first, which keeps the mask short. A period usually began with the entry before.
    private static long[] NumbersOf(PurchaseEntry entry, long lastUnixMs) =>
        [
            entry.UnixMs,
            (long)entry.UsedBytes,
            (long)entry.Before.ExtraBytes,
            entry.Before.ExpiresUnixMs,
            entry.Before.FirstResetUnixMs,
            entry.Before.CountedFromUnixMs - lastUnixMs,
            (long)entry.Kind,
            entry.AddedMs,
            entry.Bytes,
            entry.StartsPeriod ? 1 : 0,
            (long)entry.Before.QuotaBytes,
            entry.Before.ResetDays,
            entry.Before.ResetDayOfMonth,
            entry.Before.HoldMs,
            entry.HoldAfterMs,
            (long)entry.DayBytes,
            entry.OldTermMs + 1 ?? 0,
            entry.OldDevices + 1L ?? 0,
        ];

    private static PurchaseEntry ToEntry(string?[] texts, long[] numbers, long lastUnixMs) =>
        new(numbers[0], (PurchaseKind)numbers[6], texts[0]!)
        {
            Plan = texts[1]!,
            OldPlan = texts[2],
            OldGroups = texts[3],
            UsedBytes = (ulong)numbers[1],
            Before = new AccountTerms(
                ExpiresUnixMs: numbers[3],
                HoldMs: numbers[13],
                QuotaBytes: (ulong)numbers[10],
                ExtraBytes: (ulong)numbers[2],
                CountedFromUnixMs: numbers[5] + lastUnixMs,
                FirstResetUnixMs: numbers[4],
                ResetDays: (uint)numbers[11],
                ResetDayOfMonth: (uint)numbers[12]
            ),
            AddedMs = numbers[7],
            Bytes = numbers[8],
            StartsPeriod = numbers[9] != 0,
            HoldAfterMs = numbers[14],
            DayBytes = (ulong)numbers[15],
            OldTermMs = numbers[16] == 0 ? null : numbers[16] - 1,
            OldDevices = numbers[17] == 0 ? null : (uint)(numbers[17] - 1),
        };

    // A length of 0 means null.
    private static void AddText(List<byte> packed, string? text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text ?? "");
        Varints.Add(packed, text is null ? 0 : (ulong)bytes.Length + 1);
        packed.AddRange(bytes);
    }

    private static string? TakeText(ref ReadOnlySpan<byte> rest)
    {
        int length = (int)Varints.Take(ref rest) - 1;
        string? text = length < 0 ? null : Encoding.UTF8.GetString(rest[..length]);
        rest = rest[Math.Max(length, 0)..];
        return text;
    }

    // ZigZag encoding. No difference is 0, so a 0 says that a number of whole days follows.
    private static void AddDifference(List<byte> packed, long difference)
    {
        long number = difference % Day == 0 ? difference / Day : difference;
        if (number != difference)
        {
            packed.Add(0);
        }

        Varints.Add(packed, (ulong)((number << 1) ^ (number >> 63)));
    }

    private static long TakeDifference(ref ReadOnlySpan<byte> rest)
    {
        ulong first = Varints.Take(ref rest);
        ulong encoded = first == 0 ? Varints.Take(ref rest) : first;
        return ((long)(encoded >> 1) ^ -(long)(encoded & 1)) * (first == 0 ? Day : 1);
    }
}
