namespace NexaLoak.Orchestrator.Fleet.Users.Input;

/// <summary>Reads durations as people type them. A month has 30 days, and a year 365.</summary>
internal static class TypedDuration
{
    /// <summary>Follows the text that could not be read.</summary>
    public const string Problem = "is not a duration. Use a value such as 30d, 12h, 2w, 3mo or 1y, of at most 100 years.";

    // "m" is missing on purpose: it could mean minutes or months.
    private static readonly (string Names, long Ms)[] Units =
    [
        ("min mins minute minutes мин минут دقیقه 分钟", TimeSpan.MillisecondsPerMinute),
        ("h hr hrs hour hours ч час часа часов ساعت 小时", TimeSpan.MillisecondsPerHour),
        ("d day days д дн день дня дней روز 天", TimeSpan.MillisecondsPerDay),
        ("w wk week weeks нед неделя недели недель هفته 周", 7 * TimeSpan.MillisecondsPerDay),
        ("mo mon month months мес месяц месяца месяцев ماه 个月", 30 * TimeSpan.MillisecondsPerDay),
        ("y yr year years год года лет سال 年", 365 * TimeSpan.MillisecondsPerDay),
    ];

    /// <summary>Reads a positive duration such as "30d" or "2 weeks"; <c>null</c> for anything else.</summary>
    public static TimeSpan? Read(string typed) =>
        TypedText.ReadQuantity(typed) is var (number, unit)
        && number * Array.Find(Units, known => TypedText.IsOneOf(unit, known.Names)).Ms is >= 1 and <= UserCommands.LongestHoldMs and var ms
            ? TimeSpan.FromMilliseconds(Math.Round(ms))
            : null;

    /// <summary>The same in days, for a value in which a number without a unit means days.</summary>
    public static double? ReadDays(string typed) => (Read(typed) ?? Read($"{typed}d"))?.TotalDays;
}
