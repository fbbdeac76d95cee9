using System.Buffers.Binary;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Numerics;
using System.Security.Cryptography;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>
/// What a new server needs to find the fleet, to recognise it, and to be let in, as one word. Behind <c>nexaloak1-</c> stand, in Base64Url: the SHA-256 of the cluster
/// authority's public key (32 bytes), the secret (16), a count (1), IPv4 address and port of as many voters (6 each, big-endian), and the CRC32C of all that (4,
/// big-endian).
/// </summary>
/// <param name="Authority">SHA-256 of the authority's public key (SubjectPublicKeyInfo).</param>
/// <param name="Secret">Whoever shows it is let in, once.</param>
/// <param name="Voters">Where the fleet can be reached.</param>
internal sealed record JoinToken(byte[] Authority, byte[] Secret, IReadOnlyList<IPEndPoint> Voters)
{
    /// <summary>Bytes of a secret.</summary>
    public const int SecretBytes = 16;

    /// <summary>Most voters that a token names.</summary>
    public const int MostVoters = 7;

    private const string Prefix = "nexaloak1-";
    private const int EndPointBytes = 6;
    private const int CountAt = SHA256.HashSizeInBytes + SecretBytes;

    /// <summary>What the fleet remembers of the secret.</summary>
    public byte[] SecretHash => SHA256.HashData(Secret);

    /// <summary>Reads a token as people copy it: with line breaks and spaces in it, or quotes around it.</summary>
    /// <param name="text">The text.</param>
    /// <param name="token">The token.</param>
    /// <returns>False when the text is damaged, or no token at all.</returns>
    public static bool TryParse(string text, [NotNullWhen(true)] out JoinToken? token)
    {
        token = null;
        string word = string.Concat(text.Where(sign => !char.IsWhiteSpace(sign) && sign is not ('"' or '\'' or '`')));
        if (!word.StartsWith(Prefix, StringComparison.Ordinal) || !Base64Url.IsValid(word.AsSpan(Prefix.Length), out int length) || length < CountAt + 1 + sizeof(uint))
        {
            return false;
        }

        byte[] bytes = Base64Url.DecodeFromChars(word.AsSpan(Prefix.Length));
        ReadOnlySpan<byte> content = bytes.AsSpan(..^sizeof(uint));
        int voters = bytes[CountAt];
        if (voters is 0 or > MostVoters || content.Length != CountAt + 1 + (voters * EndPointBytes)
            || Checksum(content) != BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(^sizeof(uint)..)))
        {
            return false;
        }

        var places = new IPEndPoint[voters];
        for (int i = 0; i < voters; i++)
        {
            ReadOnlySpan<byte> place = content.Slice(CountAt + 1 + (i * EndPointBytes), EndPointBytes);
            places[i] = new IPEndPoint(new IPAddress(place[..4]), BinaryPrimitives.ReadUInt16BigEndian(place[4..]));
        }

        token = new JoinToken(bytes[..SHA256.HashSizeInBytes], bytes[SHA256.HashSizeInBytes..CountAt], places);
        return true;
    }

    /// <summary>The word to copy.</summary>
    public override string ToString()
    {
        byte[] content = [.. Authority, .. Secret, (byte)Voters.Count, .. Voters.SelectMany(Encode)];
        byte[] checksum = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(checksum, Checksum(content));
        return Prefix + Base64Url.EncodeToString([.. content, .. checksum]);
    }

    private static byte[] Encode(IPEndPoint place) => [.. place.Address.GetAddressBytes(), (byte)(place.Port >> 8), (byte)place.Port];

    // CRC32C: the one that processors have an instruction for.
    private static uint Checksum(ReadOnlySpan<byte> bytes)
    {
        uint checksum = uint.MaxValue;
        foreach (byte value in bytes)
        {
            checksum = BitOperations.Crc32C(checksum, value);
        }

        return ~checksum;
    }
}
