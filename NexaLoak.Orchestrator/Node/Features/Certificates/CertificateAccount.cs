using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Where the fleet gets the certificate of its domain, as it keeps that among its secrets.</summary>
/// <param name="Authority">The authority's directory.</param>
/// <param name="Email">Whom the authority writes to; empty for nobody.</param>
/// <param name="Key">The account's private key, in PEM.</param>
internal sealed record CertificateAccount(Uri Authority, string Email, string Key)
{
    /// <summary>Let's Encrypt.</summary>
    public const string UsualAuthority = "https://acme-v02.api.letsencrypt.org/directory";

    /// <summary>A new account.</summary>
    public static CertificateAccount Create(Uri authority, string email)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateAccount(authority, email, key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Reads what <see cref="ToString"/> made; <c>null</c> for anything else.</summary>
    public static CertificateAccount? Parse(string? text)
    {
        try
        {
            return string.IsNullOrEmpty(text) || JsonElement.Parse(text) is not { ValueKind: JsonValueKind.Object } root ? null
                : new CertificateAccount(new Uri(root.GetProperty("authority").GetString()!), root.GetProperty("email").GetString()!, root.GetProperty("key").GetString()!);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or UriFormatException or ArgumentNullException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public override string ToString() => new JsonObject { ["authority"] = Authority.ToString(), ["email"] = Email, ["key"] = Key }.ToJsonString();
}
