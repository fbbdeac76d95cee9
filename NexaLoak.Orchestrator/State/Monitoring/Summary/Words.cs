using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Small parts of sentences.</summary>
internal static class Words
{
    /// <summary>"n1", "n1 and n2", or "n1, n2 and n3".</summary>
    public static string List(IReadOnlyList<string> names) => Message.List(names).Text;

    /// <summary>The time of a day, with the day when it is another one than today.</summary>
    public static string Moment(long unixMs, long nowUnixMs)
    {
        DateTimeOffset moment = DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
        return moment.Date == DateTimeOffset.FromUnixTimeMilliseconds(nowUnixMs).Date ? moment.ToString("HH:mm:ss 'UTC'", CultureInfo.InvariantCulture) : Moment(unixMs);
    }

    /// <summary>A day and its time.</summary>
    public static string Moment(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>A length of time, as exact as people want it.</summary>
    public static string Duration(long ms) => (Math.Max(0, ms) / 1000) switch
    {
        < 90 and var seconds => $"{seconds} s",
        < 5_400 and var seconds => $"{seconds / 60} min",
        < 172_800 and var seconds => $"{seconds / 3_600} h",
        var seconds => $"{seconds / 86_400} days",
    };

    /// <summary>The text with a full stop at its end, as a sentence of its own.</summary>
    public static string Sentence(string text) => text.Length == 0 || text[^1] is '.' or '!' or '?' ? text : $"{text}.";
}
