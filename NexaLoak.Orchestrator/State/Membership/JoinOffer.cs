using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>A join token as the fleet remembers it: by the hash of its secret. Times are milliseconds since 1970-01-01 UTC.</summary>
/// <param name="Name">Name that the server has to have; empty for any.</param>
/// <param name="Address">Address that the server has to have; empty for any.</param>
/// <param name="ExpiresUnixMs">When it can be used no more.</param>
internal sealed record JoinOffer(string Name, string Address, long ExpiresUnixMs)
{
    /// <summary>Public key of the server that used it; empty before.</summary>
    public ByteString Key { get; init; } = ByteString.Empty;

    /// <summary>Name of that server.</summary>
    public string Node { get; init; } = "";

    /// <summary>Where that server was.</summary>
    public string UsedFrom { get; init; } = "";

    /// <summary>When it used it.</summary>
    public long UsedUnixMs { get; init; }

    /// <summary>Where somebody else was who showed the same secret later; empty when nobody did.</summary>
    public string ContestedFrom { get; init; } = "";

    /// <summary>When he did.</summary>
    public long ContestedUnixMs { get; init; }

    /// <summary>Whether the server joins as an entry server.</summary>
    public bool IsForEntry { get; init; }

    /// <summary>What a snapshot holds of it.</summary>
    /// <param name="hash">Hash of the secret, in hexadecimal digits.</param>
    public JoinOfferRecord ToRecord(string hash) => new()
    {
        SecretHash = ByteString.CopyFrom(Convert.FromHexString(hash)),
        Name = Name,
        Address = Address,
        ExpiresUnixMs = ExpiresUnixMs,
        Key = Key,
        Node = Node,
        UsedFrom = UsedFrom,
        UsedUnixMs = UsedUnixMs,
        ContestedFrom = ContestedFrom,
        ContestedUnixMs = ContestedUnixMs,
        IsForEntry = IsForEntry,
    };

    /// <summary>The offer that <see cref="ToRecord"/> was called on.</summary>
    public static JoinOffer From(JoinOfferRecord record) => new(record.Name, record.Address, record.ExpiresUnixMs)
    {
        Key = record.Key,
        Node = record.Node,
        UsedFrom = record.UsedFrom,
        UsedUnixMs = record.UsedUnixMs,
        ContestedFrom = record.ContestedFrom,
        ContestedUnixMs = record.ContestedUnixMs,
        IsForEntry = record.IsForEntry,
    };
}
