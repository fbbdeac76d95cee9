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

    // Some programs know only names and passwords.
    private const string PasswordScheme = "Basic";

    // By it tools that search texts for secrets find one that got lost.
    private const string Prefix = "nexaloak_";
    private const int Bytes = 32;

    /// <summary>A new one.</summary>
    public static string Create() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>Finds the one that a request shows, as a token or as anybody's password; <c>null</c> for none.</summary>
    /// <param name="request">The request. A browser remembers passwords, and sends them along when another site's page asks: it says then where that page is from.</param>
    public static string? In(HttpRequest request) => request.Headers.Authorization.ToString().Split(' ', 2) switch
    {
        [var scheme, var token] when scheme.Equals(Scheme, StringComparison.OrdinalIgnoreCase) => token.Trim(),
        [var scheme, var pair] when scheme.Equals(PasswordScheme, StringComparison.OrdinalIgnoreCase) && request.Headers.Origin.Count == 0 && Base64.IsValid(pair) =>
            Encoding.UTF8.GetString(Convert.FromBase64String(pair)) is var text ? text[(text.IndexOf(':', StringComparison.Ordinal) + 1)..] : null,
        _ => null,
    };

    /// <summary>What the fleet knows of it.</summary>
    public static ByteString HashOf(string token) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
}
