using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Sealing;

/// <summary>
/// Seals a backup for the holder of one key. A file is a fresh key in a <see cref="Box"/>, and behind it pieces of 64 KiB, each in AES-256-GCM; the nonce is the piece's number
/// (11 bytes, little-endian) and 1 for the last piece, so that a file that was cut is noticed.
/// </summary>
internal static class BackupFile
{
    private const string Context = "nexaloak backup";
    private const string KeyPrefix = "nexaloak-backup-";
    private const int BoxBytes = 140;
    private const int PieceBytes = 64 << 10;
    private const int KeyBytes = 32;
    private const int TagBytes = 16;
    private const int NonceBytes = 12;

    /// <summary>Makes a key, and writes the private part into a file that must not exist.</summary>
    /// <returns>What the fleet needs to know.</returns>
    /// <exception cref="IOException">The file is there already, or can't be written.</exception>
    public static string MakeKey(string file)
    {
        (string secret, string key) = CreateKey();
        PrivateFile.Create(file, secret);
        return key;
    }

    /// <summary>A new key: the content of its file, and the public key.</summary>
    public static (string Private, string Public) CreateKey()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return (key.ExportPkcs8PrivateKeyPem() + "\n", WriteKey(key.ExportSubjectPublicKeyInfo()));
    }

    /// <summary>The inverse of <see cref="ReadKey"/>.</summary>
    public static string WriteKey(byte[] key) => KeyPrefix + Base64Url.EncodeToString(key);

    /// <summary>Reads the public key that <see cref="MakeKey"/> returned; <c>null</c> for anything else.</summary>
    public static byte[]? ReadKey(string text)
    {
        text = text.Trim();
        try
        {
            byte[] key = text.StartsWith(KeyPrefix, StringComparison.Ordinal) ? Base64Url.DecodeFromChars(text.AsSpan(KeyPrefix.Length)) : [];
            _ = Box.Seal([], key, Context);
            return key;
        }
        catch (Exception error) when (error is FormatException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Whether a new backup may take a file's place: the file is missing, empty, or a backup itself.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public static bool MayReplace(string file)
    {
        if (new FileInfo(file) is not { Exists: true, Length: > 0 })
        {
            return true;
        }

        using FileStream stream = File.OpenRead(file);
        Span<byte> beginning = stackalloc byte[BoxBytes];
        return Box.IsBeginning(beginning[..stream.ReadAtLeast(beginning, BoxBytes, throwOnEndOfStream: false)]);
    }

    /// <summary>Whether a backup is encrypted for a key.</summary>
    /// <exception cref="CryptographicException">It is too short to tell.</exception>
    public static bool IsFor(ReadOnlySpan<byte> file, ECDiffieHellman key)
    {
        RequireHeader(file);
        try
        {
            _ = Box.Open(file[..BoxBytes], key, Context);
            return true;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Seals a backup as it is enumerated. Content and result are consecutive blocks of bytes.</summary>
    public static IEnumerable<byte[]> Seal(IEnumerable<byte[]> content, byte[] recipient)
    {
        byte[] key = RandomNumberGenerator.GetBytes(KeyBytes);
        yield return Box.Seal(key, recipient, Context);
        using var cipher = new AesGcm(key, TagBytes);
        byte[] text = new byte[PieceBytes];
        (int piece, int filled) = (0, 0);
        foreach (byte[] block in content)
        {
            for (int read = 0; read < block.Length;)
            {
                if (filled == PieceBytes)
                {
                    yield return SealPiece(isLast: false);
                }

                int length = Math.Min(block.Length - read, PieceBytes - filled);
                Array.Copy(block, read, text, filled, length);
                (read, filled) = (read + length, filled + length);
            }
        }

        yield return SealPiece(isLast: true);

        byte[] SealPiece(bool isLast)
        {
            byte[] result = new byte[filled + TagBytes];
            cipher.Encrypt(Nonce(piece++, isLast), text.AsSpan(0, filled), result.AsSpan(0, filled), result.AsSpan(filled));
            filled = 0;
            return result;
        }
    }

    /// <summary>Opens a backup.</summary>
    /// <exception cref="CryptographicException">It is damaged or cut, or for another key.</exception>
    public static byte[] Open(ReadOnlySpan<byte> file, ECDiffieHellman key)
    {
        RequireHeader(file);
        using var cipher = new AesGcm(Box.Open(file[..BoxBytes], key, Context), TagBytes);
        using var content = new MemoryStream(file.Length);
        byte[] text = new byte[PieceBytes];
        ReadOnlySpan<byte> rest = file[BoxBytes..];
        for (int piece = 0; rest.Length > 0; piece++)
        {
            ReadOnlySpan<byte> sealedPiece = rest[..Math.Min(rest.Length, PieceBytes + TagBytes)];
            rest = rest[sealedPiece.Length..];
            if (sealedPiece.Length < TagBytes)
            {
                throw new CryptographicException("The file is truncated.");
            }

            Span<byte> open = text.AsSpan(0, sealedPiece.Length - TagBytes);
            cipher.Decrypt(Nonce(piece, rest.Length == 0), sealedPiece[..^TagBytes], sealedPiece[^TagBytes..], open);
            content.Write(open);
        }

        return content.ToArray();
    }

    private static void RequireHeader(ReadOnlySpan<byte> file)
    {
        if (file.Length < BoxBytes + TagBytes)
        {
            throw new CryptographicException("The file is too short for a backup.");
        }
    }

    private static byte[] Nonce(int piece, bool isLast)
    {
        byte[] nonce = new byte[NonceBytes];
        BinaryPrimitives.WriteInt32LittleEndian(nonce, piece);
        nonce[^1] = isLast ? (byte)1 : (byte)0;
        return nonce;
    }
}
