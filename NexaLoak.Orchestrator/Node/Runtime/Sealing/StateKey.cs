using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Sealing;

/// <summary>
/// The key that all of the fleet's secrets are sealed with. A sealed secret is the key's number (8 bytes, little-endian), a random nonce (12 bytes), and AES-256-GCM text
/// and tag. Cluster and name of the secret are authenticated with it, so that none takes the place of another.
/// </summary>
/// <param name="number">Its number, from 1.</param>
/// <param name="key">Its 32 bytes.</param>
internal sealed class StateKey(ulong number, byte[] key)
{
    private const int KeyBytes = 32;
    private const int NumberBytes = sizeof(ulong);
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>Its number.</summary>
    public ulong Number => number;

    /// <summary>Draws a new one.</summary>
    public static StateKey Create(ulong number) => new(number, RandomNumberGenerator.GetBytes(KeyBytes));

    /// <summary>Takes the key out of a server's box.</summary>
    /// <exception cref="CryptographicException">The box can't be opened.</exception>
    public static StateKey Open(ulong number, ReadOnlySpan<byte> box, ECDiffieHellman sealKey, string cluster, string server)
    {
        byte[] key = Box.Open(box, sealKey, Context(number, cluster, server));
        return key.Length == KeyBytes
            ? new StateKey(number, key)
            : throw new CryptographicException("The encrypted data contains no state key.");
    }

    /// <summary>Puts the key into a box for a server.</summary>
    /// <exception cref="CryptographicException">The server's key is malformed.</exception>
    public byte[] BoxFor(ReadOnlySpan<byte> sealKey, string cluster, string server) => Box.Seal(key, sealKey, Context(number, cluster, server));

    /// <summary>Seals a secret.</summary>
    public byte[] Seal(ReadOnlySpan<byte> secret, string cluster, string name)
    {
        byte[] sealedSecret = new byte[NumberBytes + NonceBytes + secret.Length + TagBytes];
        Span<byte> nonce = sealedSecret.AsSpan(NumberBytes, NonceBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(sealedSecret, number);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(nonce, secret, sealedSecret.AsSpan(NumberBytes + NonceBytes, secret.Length), sealedSecret.AsSpan(^TagBytes..), Associated(cluster, name));
        return sealedSecret;
    }

    /// <summary>Reads a sealed secret.</summary>
    /// <exception cref="CryptographicException">It is damaged, sealed with another key, or another secret.</exception>
    public byte[] Unseal(ReadOnlySpan<byte> sealedSecret, string cluster, string name)
    {
        if (sealedSecret.Length < NumberBytes + NonceBytes + TagBytes || BinaryPrimitives.ReadUInt64LittleEndian(sealedSecret) != number)
        {
            throw new CryptographicException($"The secret {name} is not sealed with state key {number}.");
        }

        byte[] secret = new byte[sealedSecret.Length - NumberBytes - NonceBytes - TagBytes];
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Decrypt(
            sealedSecret.Slice(NumberBytes, NonceBytes), sealedSecret.Slice(NumberBytes + NonceBytes, secret.Length), sealedSecret[^TagBytes..], secret,
            Associated(cluster, name));
        return secret;
    }

    private static string Context(ulong number, string cluster, string server) => FormattableString.Invariant($"state key {number} of {cluster} for {server}");

    // A rollout renames a sealed value by its suffix, such as ".candidate", so only the part before the dot is authenticated.
    private static byte[] Associated(string cluster, string name) => Encoding.UTF8.GetBytes($"{cluster}\0{name.Split('.')[0]}");
}
