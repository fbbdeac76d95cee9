using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Somebody inside a country whose agent tries the servers. What he finds may pass through anybody's hands: he signs it.</summary>
/// <param name="Key">His public key (SubjectPublicKeyInfo).</param>
/// <param name="Network">The network that he looks from.</param>
/// <param name="Country">Its country; empty when that is not known.</param>
internal sealed record Probe(ByteString Key, string Network, string Country)
{
    /// <summary>Whether he has signed a round: a pure function, the same on every node.</summary>
    public bool HasSigned(ByteString round, ByteString signature)
    {
        try
        {
            using var key = ECDsa.Create();
            key.ImportSubjectPublicKeyInfo(Key.Span, out _);
            return key.VerifyData(round.Span, signature.Span, HashAlgorithmName.SHA256);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>What a snapshot holds of it.</summary>
    public ProbeRecord ToRecord(string name) => new() { Name = name, Key = Key, Network = Network, Country = Country };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Probe From(ProbeRecord record) => new(record.Key, record.Network, record.Country);
}
