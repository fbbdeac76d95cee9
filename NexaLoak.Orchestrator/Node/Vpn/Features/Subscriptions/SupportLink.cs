using System.Globalization;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Reads a support contact as operators type it.</summary>
internal static partial class SupportLink
{
    private static readonly Message Remedy = Message.Of(
        "invalid_support_link",
        $"The support link is not valid. Give a URL such as https://example.com/help, of at most {FleetLimits.TextLength:max} characters, "
            + $"a Telegram @name or an email address."
    );

    /// <summary>The contact as a URL, with Punycode and percent-encoding; empty for empty text.</summary>
    /// <exception cref="OperatorException">It is no URL, host name, Telegram name or email address.</exception>
    public static string Parse(string typed)
    {
        string text = FleetRules.IsText(typed.Trim()) ? UserNames.Clean(typed.Trim()) : throw OperatorException.Invalid(Remedy);
        string url =
            TelegramName().IsMatch(text) ? $"https://t.me/{text[1..]}"
            : Email().IsMatch(text) ? $"mailto:{text}"
            : BareHost().IsMatch(text) ? $"https://{text}"
            : text;
        try
        {
            return url.Length == 0 ? "" : ToAscii(url);
        }
        catch (Exception error) when (error is UriFormatException or ArgumentException)
        {
            throw OperatorException.Invalid(Remedy);
        }
    }

    private static string ToAscii(string text)
    {
        var url = new Uri(text, UriKind.Absolute);
        return url.Scheme switch
        {
            "tg" => $"tg://{url.Host}{url.Query}",
            "https" or "http" or "mailto" => url.HostNameType is UriHostNameType.Dns
                ? url.AbsoluteUri.Replace(url.Host, new IdnMapping().GetAscii(url.Host.ToLowerInvariant()), StringComparison.Ordinal)
                : url.AbsoluteUri,
            _ => throw OperatorException.Invalid(Remedy),
        };
    }

    [GeneratedRegex(@"\A@[A-Za-z0-9_]+\z")]
    private static partial Regex TelegramName();

    [GeneratedRegex(@"\A[\w.+'-]+@[\w-]+(\.[\w-]+)+\z")]
    private static partial Regex Email();

    [GeneratedRegex(@"\A[\w-]+(\.[\w-]+)+(:[0-9]+)?([/?#]|\z)")]
    private static partial Regex BareHost();
}
