using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Finds the token and the format in a URL. Other panels let operators choose any prefix, so only the end counts.</summary>
internal static class SubscriptionPath
{
    /// <summary>The suffix that asks for the account instead of a profile.</summary>
    public const string Info = "info";

    private const int MaxSegments = 16;
    private const int MaxTokenLength = 512;

    // 3x-ui names the format before the token.
    private static readonly string[] PrefixForms = ["json", "clash"];

    /// <summary>The possible readings of a path and query, the most likely first. The first whose token is known counts.</summary>
    public static IReadOnlyList<SubscriptionQuery> Read(string target)
    {
        string path = target.Replace("/assign?cc=", "/assign/", StringComparison.Ordinal).Split('?', 2)[0];
        string[] segments = path.Split('/', MaxSegments + 1, StringSplitOptions.RemoveEmptyEntries);
        if (segments.Length is 0 or > MaxSegments)
        {
            return [];
        }

        List<SubscriptionQuery> readings = [];
        if (segments is [.., var owner, ServerAssignment.Form, var country])
        {
            Add(readings, owner, $"{ServerAssignment.Form}/{country}");
        }

        if (
            segments is [.., var token, var form]
            && (form is ServerAssignment.Form or Info || SubscriptionForms.For(agent: "", form) is not null)
        )
        {
            Add(readings, token, form);
        }

        string prefix = segments.Length > 1 ? segments[^2] : "";
        Add(readings, segments[^1], Array.Find(PrefixForms, name => prefix.Contains(name, StringComparison.OrdinalIgnoreCase)) ?? "");
        return readings;
    }

    /// <summary>The segment before the last one; empty for none.</summary>
    public static string DirectoryOf(string target) =>
        target.Split('?', 2)[0].Split('/', StringSplitOptions.RemoveEmptyEntries) is [.., var directory, _]
            ? Uri.UnescapeDataString(directory)
            : "";

    private static void Add(List<SubscriptionQuery> readings, string segment, string form)
    {
        string token = Uri.UnescapeDataString(segment);
        if (token.Length > MaxTokenLength)
        {
            return;
        }

        // Our UUIDs are in lower case, but another panel's ID is case-sensitive.
        readings.Add(new SubscriptionQuery(token) { Form = form });
        if (token.AsSpan().ContainsAnyInRange('A', 'F') && Guid.TryParse(token, out _))
        {
            readings.Add(new SubscriptionQuery(token.ToLowerInvariant()) { Form = form });
        }
    }
}
