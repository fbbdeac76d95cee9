using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Users.Input;

/// <summary>Reads expiry dates as people type them.</summary>
internal static class TypedExpiry
{
    /// <summary>Follows the text that could not be read.</summary>
    public const string Problem =
        "is not a duration or date. Use a value such as 30d, +30d, 12h, 3mo, 2027-01-31, 1405-11-11 (Persian calendar), or never.";

    // 2001 to 2061. Higher numbers could be current years of the Islamic lunar calendar.
    private const int FirstPersianYear = 1380;
    private const int LastPersianYear = 1439;
    private const int Months = 12;

    private static readonly string[] NamedMonthFormats = ["d MMM yyyy", "d MMMM yyyy", "MMM d yyyy", "MMMM d yyyy"];
    private static readonly string[] TimeFormats =
    [
        .. from time in (string[])["H:mm", "H:mm:ss.FFFFFFF"] from zone in (string[])["K", "z"] select $"yyyy-MM-dd {time}{zone}",
    ];

    /// <summary>Reads a duration from now, the last day, a time (in UTC unless it has an offset), or "never".</summary>
    /// <returns>Unix milliseconds, 0 for never; <c>null</c> for anything else.</returns>
    public static long? Read(string typed, DateTimeOffset now)
    {
        if (TypedText.IsNone(typed))
        {
            return 0;
        }

        long? unixMs = TypedDuration.Read(typed) is { } span
            ? now.ToUnixTimeMilliseconds() + (long)span.TotalMilliseconds
            : ReadMoment(TypedText.Normalize(typed));
        return unixMs > 0 && FleetRules.IsTime(unixMs.Value) ? unixMs : null;
    }

    /// <summary>Whether a text that <see cref="Read"/> accepts is a date of the Persian calendar.</summary>
    public static bool IsPersian(string typed) => ReadNumbers(DatePart(TypedText.Normalize(typed))) is { Year: <= LastPersianYear };

    private static string DatePart(string text) => text.Split(' ', 't')[0];

    private static long? ReadMoment(string text)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        if (DateOnly.TryParseExact(text.Replace(',', ' '), NamedMonthFormats, culture, DateTimeStyles.AllowInnerWhite, out DateOnly named))
        {
            return EndOf(named);
        }

        string date = DatePart(text);
        if (ReadNumbers(date) is not { } numbers || ToDate(numbers.Year, numbers.Month, numbers.Day) is not { } day)
        {
            return null;
        }

        if (date == text)
        {
            return EndOf(day);
        }

        string time = string.Concat(text[(date.Length + 1)..].ToUpperInvariant().Split([" ", "UTC", "GMT"], StringSplitOptions.None));
        string iso = string.Create(culture, $"{day:yyyy-MM-dd} {time}");
        return DateTimeOffset.TryParseExact(iso, TimeFormats, culture, DateTimeStyles.AssumeUniversal, out DateTimeOffset moment)
            ? moment.ToUnixTimeMilliseconds()
            : null;
    }

    private static (int Year, int Month, int Day)? ReadNumbers(string date)
    {
        string[] parts = date.TrimEnd('日').Split('-', '/', '.', '年', '月');
        if (parts.Length != 3 || !parts.All(part => part.Length is > 0 and <= 4 && part.All(char.IsAsciiDigit)))
        {
            return null;
        }

        // 01/02/2027 is in January or in February, depending on the country. With dots the day always comes first.
        int[] numbers = Array.ConvertAll(parts, part => int.Parse(part, CultureInfo.InvariantCulture));
        (int first, int second, int third) = (numbers[0], numbers[1], numbers[2]);
        return parts[0].Length == 4 ? (first, second, third)
            : first > Months || first == second || date.Contains('.', StringComparison.Ordinal) ? (third, second, first)
            : second > Months ? (third, first, second)
            : null;
    }

    private static DateOnly? ToDate(int year, int month, int day)
    {
        Calendar? calendar =
            year is >= FirstPersianYear and <= LastPersianYear ? new PersianCalendar()
            : year >= DateTime.UnixEpoch.Year ? new GregorianCalendar()
            : null;
        return calendar is not null && month is >= 1 and <= Months && day >= 1 && day <= calendar.GetDaysInMonth(year, month)
            ? new DateOnly(year, month, day, calendar)
            : null;
    }

    private static long EndOf(DateOnly day) =>
        new DateTimeOffset(day, TimeOnly.MaxValue, TimeSpan.Zero).ToUnixTimeMilliseconds() + (day == DateOnly.MaxValue ? 0 : 1);
}
