using System.Globalization;

namespace NexaLoak.Orchestrator;

/// <summary>Counts in messages.</summary>
internal static class Plural
{
    /// <summary>Such as "1 user" or "2 users".</summary>
    public static string Of(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");
}
