using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// The keys of Shadowsocks 2022 (SIP022). An inbound sets one cipher and a server key for all its users, and each user has a key of the
/// same length (SIP023). Pure functions.
/// </summary>
internal static class Shadowsocks2022
{
    /// <summary>Whether a cipher is one of Shadowsocks 2022.</summary>
    public static bool IsCipher(string? cipher) => cipher?.StartsWith("2022-", StringComparison.Ordinal) is true;

    /// <summary>Whether it is one with which a port can have several users.</summary>
    public static bool HasUsers(string cipher) => KeyBytes(cipher) > 0;

    /// <summary>The cipher of an inbound; empty unless it is one of Shadowsocks 2022.</summary>
    public static string CipherOf(Inbound inbound) =>
        inbound.Protocol == "shadowsocks" && inbound.Settings.Text("method") is { } cipher && IsCipher(cipher) ? cipher : "";

    /// <summary>The server key of an inbound with users; <c>null</c> if it has no valid one.</summary>
    public static string? ServerKeyOf(Inbound inbound) => Normalize(inbound.Settings.Text("password") ?? "", CipherOf(inbound));

    /// <summary>A key as Xray reads it, which shortens a longer one that other apps would refuse; <c>null</c> for an invalid one.</summary>
    public static string? Normalize(string key, string cipher) =>
        KeyBytes(cipher) is > 0 and var length && Decode(key) is var bytes && bytes.Length >= length
            ? Convert.ToBase64String(bytes.Length == length ? bytes : SHA256.HashData(bytes)[..length])
            : null;

    /// <summary>A user's key: the credential if it is one, or else its hash, as in PasarGuard. Other ciphers take it as is.</summary>
    public static string KeyOf(string credential, string cipher) =>
        KeyBytes(cipher) is > 0 and var length
            ? Convert.ToBase64String(
                Decode(credential) is var bytes && bytes.Length == length
                    ? bytes
                    : SHA256.HashData(Encoding.UTF8.GetBytes(credential))[..length]
            )
            : credential;

    private static int KeyBytes(string cipher) =>
        cipher switch
        {
            "2022-blake3-aes-128-gcm" => 16,
            "2022-blake3-aes-256-gcm" => 32,
            _ => 0,
        };

    private static byte[] Decode(string text) =>
        new byte[text.Length] is var bytes && Convert.TryFromBase64String(text, bytes, out int length) ? bytes[..length] : [];
}
