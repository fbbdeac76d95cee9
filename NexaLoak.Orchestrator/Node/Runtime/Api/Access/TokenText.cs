using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>A token for the API as its holder has it.</summary>
internal static class TokenText
{
    /// <summary>How a request usually shows one.</summary>
    public const string Scheme = "Bearer";

    /// <summary>Marks a token from Marzban's login route, and selects the format of routes that two products share.</summary>
    public const string MarzbanSuffix = ".marzban";

    // Some programs know only names and passwords.
    private const string PasswordScheme = "Basic";

    // By it tools that search texts for secrets find one that got lost.
    private const string Prefix = "nexaloak_";
    private const int Bytes = 32;

    /// <summary>A new one.</summary>
    public static string Create() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>Whether the caller has logged in as a client of Marzban.</summary>
    public static bool IsMarzbanSession(HttpRequest request) =>
        request.Headers.Authorization.ToString().EndsWith(MarzbanSuffix, StringComparison.Ordinal);

    /// <summary>Finds the one that a request shows, as a token or as anybody's password; <c>null</c> for none.</summary>
    /// <param name="request">The request. A browser remembers passwords, and sends them along when another site's page asks: it says then where that page is from.</param>
    public static string? In(HttpRequest request) => request.Headers.Authorization.ToString().Split(' ', 2) switch
    {
        [var scheme, var token] when scheme.Equals(Scheme, StringComparison.OrdinalIgnoreCase) =>
            (IsMarzbanSession(request) ? token[..^MarzbanSuffix.Length] : token).Trim(),
        [var scheme, var pair] when scheme.Equals(PasswordScheme, StringComparison.OrdinalIgnoreCase) && request.Headers.Origin.Count == 0 && Base64.IsValid(pair) =>
            Encoding.UTF8.GetString(Convert.FromBase64String(pair)) is var text ? text[(text.IndexOf(':', StringComparison.Ordinal) + 1)..] : null,
        _ => null,
    };

    /// <summary>What the fleet knows of it.</summary>
    public static ByteString HashOf(string token) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>What the fleet knows of a login code. UTF-8 has no byte 0xFF, so a code never works as a token.</summary>
    public static ByteString HashOfCode(string code) => ByteString.CopyFrom(SHA256.HashData([0xFF, .. Encoding.UTF8.GetBytes(code)]));
}
