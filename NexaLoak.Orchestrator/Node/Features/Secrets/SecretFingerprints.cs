using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>Finds the credentials in a secret, so that editing the rest of a config does not count as a rotation.</summary>
internal static class SecretFingerprints
{
    // Shorter parameters of a URL are settings.
    private const int MinKeyLength = 12;

    public static ByteString Of(string name, string? text)
    {
        try
        {
            return Fingerprints.Pack(string.IsNullOrEmpty(text) ? [] : ValuesOf(name, text).Select(Fingerprints.Of));
        }
        catch (Exception error) when (error is OperatorException or CryptographicException)
        {
            // 'secrets set' accepts any text for most names.
            return Fingerprints.Pack([Fingerprints.Of(text!)]);
        }
    }

    private static IEnumerable<string> ValuesOf(string name, string text) =>
        name switch
        {
            SecretNames.DomainTls or SecretNames.AdminTls => CertificateBundle.Split(text).Select(PublicKeyOf),
            SecretNames.RecoverySaved => [],
            SecretNames.Acme => Fingerprints.FieldsOf(text, "key").DefaultIfEmpty(text),
            SecretNames.Alerts => Fingerprints.FieldsOf(text, "token", "webhooks", "ping"),
            SecretNames.Clouds => CloudsOf(DocumentBundle.Parse(text)),
            SecretNames.Observers or SecretNames.Backup => Fingerprints
                .FieldsOf(text, "token")
                .Concat(Fingerprints.FieldsOf(text, "url", "upload").SelectMany(KeysInUrl)),
            SecretNames.ManageApi => text.Split('\n').Where(line => line is [' ', .., '"']).Select(line => line.Split(':', 2)[^1]),
            _ when SecretNames.IsPanelKey(name) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            _ when SecretNames.HoldsVpnValues(name) => ValueBundle
                .Read(text)
                .Select(value => value.Value)
                .Where(value => !value.StartsWith("-----", StringComparison.Ordinal) || value.Contains('\n', StringComparison.Ordinal)),
            _ => [text],
        };

    // A renewed certificate may keep its key.
    private static string PublicKeyOf(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.GetPublicKeyString();
    }

    // A provider's token is under its name. That of an 'exec' provider is somewhere in its script.
    private static IEnumerable<string> CloudsOf(DocumentBundle config) =>
        Fingerprints
            .FieldsOf(config.Document, "digitalocean", "hetzner", "vultr", "exec")
            .Select(value => config.Files.GetValueOrDefault(value, value));

    private static IEnumerable<string> KeysInUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            ? url
                .Query.Split('&')
                .Select(parameter => Uri.UnescapeDataString(parameter.Split('=', 2)[^1]))
                .Where(value => value.Length >= MinKeyLength && !value.Contains('{', StringComparison.Ordinal))
                .Concat(url.UserInfo.Length > 0 ? [url.UserInfo] : [])
            : [];
}
