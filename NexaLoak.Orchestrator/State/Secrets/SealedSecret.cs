using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>A secret that only the holders of the state key can read.</summary>
/// <param name="Sealed">Its bytes.</param>
/// <param name="Author">Name of the user who set it.</param>
/// <param name="SetUnixMs">When he did, in milliseconds since 1970-01-01 UTC.</param>
internal sealed record SealedSecret(ByteString Sealed, string Author, long SetUnixMs)
{
    /// <summary>Identifies a REALITY key without revealing it; empty for other secrets.</summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>Fingerprints of the credentials in it; <c>null</c> if an earlier version set it.</summary>
    public ByteString? Values { get; init; }

    /// <summary>What a snapshot holds of it.</summary>
    public SecretRecord ToRecord(string name)
    {
        var record = new SecretRecord { Name = name, Sealed = Sealed, Author = Author, SetUnixMs = SetUnixMs, Fingerprint = Fingerprint };
        if (Values is not null)
        {
            record.Values = Values;
        }

        return record;
    }

    /// <summary>The secret that <see cref="ToRecord"/> was called on.</summary>
    public static SealedSecret From(SecretRecord record) => new(record.Sealed, record.Author, record.SetUnixMs)
    {
        Fingerprint = record.Fingerprint,
        Values = record.HasValues ? record.Values : null,
    };
}
