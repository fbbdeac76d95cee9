using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A subscription token of Marzban or PasarGuard. It has a user's name or number, and the time at which it was issued.</summary>
internal sealed record SignedToken(string Name, string UserId, long Seconds, string Payload, string Signature, bool IsHmac)
{
    private const int MinLength = 15;
    private const int MaxLength = 400;
    private const int ShortSignatureLength = 10;

    /// <summary>Reads a token without checking its signature; <c>null</c> if the text is none.</summary>
    public static SignedToken? Parse(string text)
    {
        if (text.Length is < MinLength or > MaxLength || !text.All(sign => char.IsAsciiLetterOrDigit(sign) || sign is '-' or '_' or '.'))
        {
            return null;
        }

        try
        {
            return text.Split('.') switch
            {
                [_] => ParseList(text[..^ShortSignatureLength], text[^ShortSignatureLength..], isHmac: false),
                [var payload, var signature] => ParseList(payload, signature, isHmac: true),
                [['e', 'y', 'J', ..] header, var body, var signature]
                    when JsonElement.Parse(Decode(body)) is var claims && claims.Exact("access") == "subscription" => new(
                    claims.Exact("sub"),
                    "",
                    claims.Signed("iat"),
                    $"{header}.{body}",
                    signature,
                    IsHmac: true
                ),
                _ => null,
            };
        }
        catch (Exception error) when (error is FormatException or JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The token that Marzban would issue for a user.</summary>
    public static string Issue(string name, long seconds, string key)
    {
        string payload = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{name},{seconds}")));
        return payload + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(payload + key)))[..ShortSignatureLength];
    }

    /// <summary>Compares secrets in constant time.</summary>
    public static bool AreEqual(string expected, string given) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(given));

    /// <summary>Whether the signature was made with a key.</summary>
    public bool IsSignedBy(string key)
    {
        if (IsHmac)
        {
            return AreEqual(
                Base64Url.EncodeToString(HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(Payload))),
                Signature
            );
        }

        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(Payload + key));
        return AreEqual(Base64Url.EncodeToString(hash)[..ShortSignatureLength], Signature)
            || AreEqual(Convert.ToHexStringLower(hash)[..ShortSignatureLength], Signature);
    }

    private static SignedToken? ParseList(string payload, string signature, bool isHmac)
    {
        string[] parts = Decode(payload).Split(',');
        return !long.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
            ? null
            : parts switch
            {
                [var name, _] => new(name, "", seconds, payload, signature, isHmac),
                ["v2" or "v3", var id, _] => new("", id, seconds, payload, signature, isHmac),
                _ => null,
            };
    }

    private static string Decode(string text) => Base64Url.IsValid(text) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text)) : "";
}
