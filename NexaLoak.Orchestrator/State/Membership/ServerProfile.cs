using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>What a server tells of itself beyond its addresses. Empty parts are ones that it did not tell.</summary>
internal sealed record ServerProfile
{
    /// <summary>Of a server that has told nothing.</summary>
    public static ServerProfile None { get; } = new();

    /// <summary>Where servers that don't vote reach it, as <c>address:port</c>.</summary>
    public string FleetAddress { get; init; } = "";

    /// <summary>Where it stands, as the operator calls it.</summary>
    public string Country { get; init; } = "";

    /// <summary>Who rents it out, as the operator calls him.</summary>
    public string Provider { get; init; } = "";

    /// <summary>The public key by which the fleet knows it (SubjectPublicKeyInfo).</summary>
    public ByteString Key { get; init; } = ByteString.Empty;

    /// <summary>The public key for which secrets are sealed (SubjectPublicKeyInfo).</summary>
    public ByteString SealKey { get; init; } = ByteString.Empty;

    /// <summary>When its certificate expires; 0 for a server without one.</summary>
    public long CertificateExpiresUnixMs { get; init; }

    /// <summary>Version of its program.</summary>
    public string Version { get; init; } = "";

    /// <summary>The certificate with which it votes, in PEM.</summary>
    public string Certificate { get; init; } = "";

    /// <summary>What locks out the holder of <see cref="Certificate"/> once it is published, in PEM.</summary>
    public string Revocation { get; init; } = "";

    /// <summary>SHA-256 of the package that it was installed from by an upgrade, in hexadecimal digits; empty for none.</summary>
    public string Package { get; init; } = "";

    /// <summary>Its processor, as Debian calls it.</summary>
    public string Architecture { get; init; } = "";

    /// <summary>Whether both may be lost at once: they are in the same hands, and in the same country.</summary>
    public bool IsNeighbourOf(ServerProfile other) => (Provider, Country) == (other.Provider, other.Country);

    /// <summary>What a command and a snapshot hold of it; <c>null</c> for <see cref="None"/>.</summary>
    public DescribeNode? ToRecord() => this == None ? null : new DescribeNode
    {
        FleetAddress = FleetAddress,
        Country = Country,
        Provider = Provider,
        Key = Key,
        SealKey = SealKey,
        CertificateExpiresUnixMs = CertificateExpiresUnixMs,
        Version = Version,
        Certificate = Certificate,
        Revocation = Revocation,
        Package = Package,
        Architecture = Architecture,
    };

    /// <summary>The profile that <see cref="ToRecord"/> was called on.</summary>
    public static ServerProfile From(DescribeNode? record) => record is null ? None : new ServerProfile
    {
        FleetAddress = record.FleetAddress,
        Country = record.Country,
        Provider = record.Provider,
        Key = record.Key,
        SealKey = record.SealKey,
        CertificateExpiresUnixMs = record.CertificateExpiresUnixMs,
        Version = record.Version,
        Certificate = record.Certificate,
        Revocation = record.Revocation,
        Package = record.Package,
        Architecture = record.Architecture,
    };
}
