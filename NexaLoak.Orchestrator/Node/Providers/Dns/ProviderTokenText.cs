namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>Reads a DNS provider's API token as people paste it.</summary>
internal static class ProviderTokenText
{
    private const int MaxLength = 1024;

    private static readonly char[] Quotes = ['"', '\'', '`', '“', '”', '‘', '’'];

    /// <summary>The token without surrounding space and quotes; <c>null</c> when the text is not a single token.</summary>
    public static string? Parse(string text)
    {
        string token = text.Trim().Trim(Quotes).Trim();
        bool valid = token.Length is > 0 and <= MaxLength && token.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');
        return valid ? token : null;
    }
}
