using System.Buffers.Text;
using Org.BouncyCastle.Crypto.Parameters;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Derives a client's <c>encryption</c> from the server's <c>decryption</c>, which holds private keys. A pure function.</summary>
internal static class VlessEncryption
{
    private const string Scheme = "mlkem768x25519plus";
    private const int X25519KeyBytes = 32;
    private const int MlKemSeedBytes = 64;

    // Shorter parts describe padding, which each side chooses for itself.
    private const int MinKeyLength = 20;

    /// <summary>The client's value.</summary>
    /// <exception cref="NotSupportedException">The format is unknown. The message does not quote the value.</exception>
    public static string For(string? decryption)
    {
        if (decryption is null or "" or "none")
        {
            return "none";
        }

        return
            decryption.Split('.') is [Scheme, ("native" or "xorpub" or "random") and var mode, var tickets, .. var rest]
            && rest.Where(part => part.Length >= MinKeyLength).Select(PublicKeyOf).ToArray() is { Length: > 0 } keys
            ? string.Join('.', [Scheme, mode, tickets is "0s" or "0" ? "1rtt" : "0rtt", .. keys])
            : throw Unknown();
    }

    private static string PublicKeyOf(string key) =>
        (Base64Url.IsValid(key, out int length) ? length : 0) switch
        {
            X25519KeyBytes => ClientServer.PublicKeyOf(key),
            MlKemSeedBytes => Base64Url.EncodeToString(
                MLKemPrivateKeyParameters.FromSeed(MLKemParameters.ml_kem_768, Base64Url.DecodeFromChars(key)).GetPublicKeyEncoded()
            ),
            _ => throw Unknown(),
        };

    private static NotSupportedException Unknown() => new("the format of 'decryption' is unknown. Generate one with 'xray vlessenc'");
}
