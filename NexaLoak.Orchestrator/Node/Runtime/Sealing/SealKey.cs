using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Sealing;

/// <summary>The key that opens a server's boxes. It is made at the server's first start and never leaves its disk.</summary>
internal sealed class SealKey : IDisposable
{
    private const string FileName = "seal.key";

    private SealKey(ECDiffieHellman key) => Private = key;

    /// <summary>The private key.</summary>
    public ECDiffieHellman Private { get; }

    /// <summary>What others need to seal something for it (SubjectPublicKeyInfo).</summary>
    public byte[] Public => Private.ExportSubjectPublicKeyInfo();

    /// <summary>Reads the key in a data folder, or makes one.</summary>
    /// <exception cref="OperatorException">The file can't be read or written, or is no key.</exception>
    public static SealKey In(string dataDirectory)
    {
        string file = Path.Combine(dataDirectory, FileName);
        var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        try
        {
            if (File.Exists(file))
            {
                key.ImportFromPem(File.ReadAllText(file));
            }
            else
            {
                PrivateFile.Replace(file, key.ExportPkcs8PrivateKeyPem() + "\n");
            }

            return new SealKey(key);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            key.Dispose();
            string remedy = error is IOException or UnauthorizedAccessException
                ? "Check the disk, and that the node's user owns the file and its directory. Keep the file: it opens the fleet's secrets."
                : "Restore the file. If you have no copy, rename it: another voter then encrypts the fleet's secrets for a new key. "
                    + "An only voter loses them that way, so rebuild its fleet from a backup with 'nexaloak up --restore' instead.";
            throw new OperatorException($"{file} can't be used: {error.Message} {remedy}", error);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Private.Dispose();
}
