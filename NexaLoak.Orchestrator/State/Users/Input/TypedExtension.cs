using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Users.Input;

/// <summary>The time and the data to add to an account. A negative time is taken back.</summary>
internal readonly record struct TypedExtension(TimeSpan? Time, ulong? Bytes)
{
    /// <summary>Follows the text that could not be read.</summary>
    public const string Problem =
        "is not a duration or an amount of data. Use a value such as 30d, 3mo, 10GB, or 30d 10GB. To take back, give only -3d or -10GB.";

    // Whoever types "3m" here means months rather than megabytes.
    private const int MinBareMegabytes = 50;

    /// <summary>The data to take back.</summary>
    public ulong? TakenBytes { get; init; }

    /// <summary>Reads "30d", "+10 GB", both in any order, "-3d" or "-10GB"; <c>null</c> for anything else.</summary>
    public static TypedExtension? Read(string typed)
    {
        if (TypedText.Normalize(typed) is ['-' or '−' or '–', .. var rest])
        {
            return TypedDuration.Read(rest) is { } time ? new TypedExtension(-time, null)
                : Read("", rest) is { Bytes: { } bytes } ? new TypedExtension { TakenBytes = bytes }
                : null;
        }

        string[] words = TypedText.Normalize(typed).Split([", ", " ", "+"], StringSplitOptions.RemoveEmptyEntries);
        for (int split = 1; split <= words.Length; split++)
        {
            (string left, string right) = (string.Join(' ', words[..split]), string.Join(' ', words[split..]));
            if ((Read(left, right) ?? Read(right, left)) is { } extension)
            {
                return extension;
            }
        }

        return null;
    }

    private static TypedExtension? Read(string duration, string size)
    {
        TimeSpan? time = TypedDuration.Read(duration);
        ulong? bytes = TypedText.ReadQuantity(size) is (< MinBareMegabytes, "m") ? null : ByteSize.Read(size);
        return (time is not null || duration.Length == 0) && (bytes > 0 || size.Length == 0) ? new TypedExtension(time, bytes) : null;
    }
}
