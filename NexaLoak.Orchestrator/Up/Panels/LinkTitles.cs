using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Turns the titles of an entry's links into the title of a client path.</summary>
internal static partial class LinkTitles
{
    /// <summary>The title with the customer's name as a placeholder. It ends before any usage or date, which would become wrong.</summary>
    public static string TemplateOf(PanelHost host)
    {
        string[] titles = [.. host.Links.Select(one => WithPlaceholder(one.Link.Server.Title, one.User))];
        string first = titles[0];
        int common = titles.Min(title => title.AsSpan().CommonPrefixLength(first));
        FleetUser user = FleetUser.From(host.Links[0].User.Record);
        int end = Amount()
            .Matches(first)
            .Where(amount => !int.TryParse(amount.ValueSpan, out int days) || IsDaysLeft(days, user))
            .Select(amount => amount.Index)
            .Append(common)
            .Min();
        if (titles.All(title => title.Length == end))
        {
            return first;
        }

        // The cut leaves no part of a word, and no separator or label for what followed.
        bool splitsWord = titles.Any(title => end < title.Length && char.IsLetterOrDigit(title[end]));
        return Tail().Replace(splitsWord ? LastWord().Replace(first[..end], "") : first[..end], "");
    }

    private static string WithPlaceholder(string title, PanelUser user) =>
        Regex.Replace(title.Trim(), $@"(?<![\p{{L}}\p{{N}}]){Regex.Escape(user.Record.Name)}(?![\p{{L}}\p{{N}}])", ClientPath.UserName);

    private static bool IsDaysLeft(int days, FleetUser user)
    {
        long left = user.ExpiresUnixMs > 0 ? user.ExpiresUnixMs - DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() : (long)user.HoldMs;
        return left > 0 && Math.Abs(days - (left / TimeSpan.MillisecondsPerDay)) <= 1;
    }

    // A size, a date, a duration, "unlimited", or a number that may count days.
    [GeneratedRegex(@"\b(\d+\.\d+ ?[KMGT]?B|\d+ B|\d{4}[-/]\d\d[-/]\d\d|\d+[dDhHm]|\d+)\b|∞|♾")]
    private static partial Regex Amount();

    [GeneratedRegex(@"[\p{L}\p{N}.]+\z")]
    private static partial Regex LastWord();

    [GeneratedRegex(@"[^\p{L}\p{N})\]}]*([(\[][^)\]]*)?\z")]
    private static partial Regex Tail();
}
