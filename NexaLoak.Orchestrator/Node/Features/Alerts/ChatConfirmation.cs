using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>The word that confirms a change: <c>yes-EXPIRY-QUESTION[-SELECTION]</c>. Any leader can read it.</summary>
internal static class ChatConfirmation
{
    /// <summary>How the word begins.</summary>
    public const string Prefix = "yes-";

    private const int DigestDigits = 8;
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(5);

    /// <summary>The word for a message, and for the users that its preview selected, if any.</summary>
    public static string Create(DateTimeOffset now, string messageId, string selection) =>
        $"{Prefix}{(now + Validity).ToUnixTimeSeconds():x}-{Digest(messageId)}{SuffixOf(selection)}";

    /// <summary>Whether the word has not expired.</summary>
    public static bool IsCurrent(string word, DateTimeOffset now) =>
        long.TryParse(word.Split('-')[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out long until)
        && until >= now.ToUnixTimeSeconds();

    /// <summary>Whether the word was created for these users.</summary>
    public static bool Covers(string word, string selection) => word.EndsWith(SuffixOf(selection), StringComparison.Ordinal);

    /// <summary>The idempotency key of the change, so that confirming twice applies it once.</summary>
    public static string KeyOf(string word, string path) => $"confirmed {Digest(word)}{Digest(word + path)}";

    private static string SuffixOf(string selection) => selection.Length == 0 ? "" : $"-{Digest(selection)}";

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..DigestDigits];
}
