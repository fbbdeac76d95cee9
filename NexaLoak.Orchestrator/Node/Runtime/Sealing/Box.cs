using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Sealing;

/// <summary>
/// Seals bytes for the holder of one key, and for him alone. A box is a version byte (1), a fresh public key on P-256 (SubjectPublicKeyInfo, 91 bytes), and AES-256-GCM
/// text and tag with a nonce of zeros: its key is used once. The key comes from both public keys and what the two private ones have in common, by HKDF-SHA256.
/// </summary>
internal static class Box
{
    private const byte Version = 1;
    private const int KeyBytes = 91;
    private const int TagBytes = 16;
    private const int CipherKeyBytes = 32;

    private static readonly byte[] Nonce = new byte[12];

    // How every uncompressed public key on P-256 begins.
    private static readonly byte[] KeyHeader = Convert.FromHexString("3059301306072A8648CE3D020106082A8648CE3D03010703420004");

    /// <summary>Seals some bytes.</summary>
    /// <param name="content">The bytes.</param>
    /// <param name="recipient">The public key for which they are sealed (SubjectPublicKeyInfo).</param>
    /// <param name="context">What the box is for: whoever opens it has to name the same.</param>
    /// <exception cref="CryptographicException">The key is malformed, or not on P-256.</exception>
    public static byte[] Seal(ReadOnlySpan<byte> content, ReadOnlySpan<byte> recipient, string context)
    {
        using var fresh = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] sender = fresh.ExportSubjectPublicKeyInfo();
        using ECDiffieHellman other = ReadPublicKey(recipient);
        byte[] box = [Version, .. sender, .. new byte[content.Length + TagBytes]];
        using var cipher = new AesGcm(DeriveKey(fresh, other, sender, recipient, context), TagBytes);
        cipher.Encrypt(Nonce, content, box.AsSpan(1 + KeyBytes, content.Length), box.AsSpan(^TagBytes..));
        return box;
    }

    /// <summary>Whether some bytes begin as every box does.</summary>
    public static bool IsBeginning(ReadOnlySpan<byte> bytes) => bytes is [Version, .. var rest] && rest.StartsWith(KeyHeader);

    /// <summary>Opens a box.</summary>
    /// <param name="box">The box.</param>
    /// <param name="key">The private key for which it was sealed.</param>
    /// <param name="context">What the box is for.</param>
    /// <exception cref="CryptographicException">It is damaged, for another key, or for something else.</exception>
    public static byte[] Open(ReadOnlySpan<byte> box, ECDiffieHellman key, string context)
    {
        if (box.Length < 1 + KeyBytes + TagBytes || box[0] != Version)
        {
            throw new CryptographicException("The encrypted data has an unsupported format or version.");
        }

        ReadOnlySpan<byte> sender = box.Slice(1, KeyBytes);
        using ECDiffieHellman other = ReadPublicKey(sender);
        byte[] content = new byte[box.Length - 1 - KeyBytes - TagBytes];
        using var cipher = new AesGcm(DeriveKey(key, other, sender, key.ExportSubjectPublicKeyInfo(), context), TagBytes);
        cipher.Decrypt(Nonce, box.Slice(1 + KeyBytes, content.Length), box[^TagBytes..], content);
        return content;
    }

    private static ECDiffieHellman ReadPublicKey(ReadOnlySpan<byte> key)
    {
        if (key.Length != KeyBytes || !key.StartsWith(KeyHeader))
        {
            throw new CryptographicException("The key is not a P-256 key.");
        }

        var read = ECDiffieHellman.Create();
        try
        {
            read.ImportSubjectPublicKeyInfo(key, out _);
            return read;
        }
        catch (PlatformNotSupportedException error)
        {
            read.Dispose();
            throw new CryptographicException("The key names an unknown curve.", error);
        }
        catch
        {
            read.Dispose();
            throw;
        }
    }

    private static byte[] DeriveKey(ECDiffieHellman own, ECDiffieHellman other, ReadOnlySpan<byte> sender, ReadOnlySpan<byte> recipient, string context)
    {
        byte[] info = [.. "nexaloak box 1\0"u8, .. Encoding.UTF8.GetBytes(context), 0, .. sender, .. recipient];
        return HKDF.DeriveKey(HashAlgorithmName.SHA256, own.DeriveRawSecretAgreement(other.PublicKey), CipherKeyBytes, info: info);
    }
}
