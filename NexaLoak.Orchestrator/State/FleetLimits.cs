namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Bounds of the replicated state. All nodes apply them alike, so a change of one is a change of the protocol.</summary>
internal static class FleetLimits
{
    /// <summary>Registered nodes.</summary>
    public const int Nodes = 1_000;

    /// <summary>UTF-16 code units of a server's title.</summary>
    public const int ServerTitleLength = 64;

    /// <summary>Join tokens that can be used at the same time.</summary>
    public const int JoinOffers = 100;

    /// <summary>Bytes of a public key, and of a box that only its owner opens.</summary>
    public const int KeyBytes = 512;

    /// <summary>Characters of a certificate, and of its revocation.</summary>
    public const int CertificateLength = 16 << 10;

    /// <summary>Secrets.</summary>
    public const int Secrets = 100;

    /// <summary>Bytes of a sealed secret.</summary>
    public const int SecretBytes = 64 << 10;

    /// <summary>Tokens for the API.</summary>
    public const int Tokens = 100;

    /// <summary>Newest changes that are kept to be shown.</summary>
    public const int AuditEntries = 500;

    /// <summary>Kinds of commands in one agreement.</summary>
    public const int CommandKinds = 1_000;

    /// <summary>Sightings in one health report.</summary>
    public const int SightingsPerReport = Nodes;

    /// <summary>Addresses in one listing of the domain.</summary>
    public const int PublishedAddresses = 10_000;

    /// <summary>Names of the whole fleet that are served or being retired.</summary>
    public const int ServedNames = 16;

    /// <summary>Newest announcements that are kept for those who have not heard them.</summary>
    public const int Announcements = 256;

    /// <summary>Countries with a name of their own.</summary>
    public const int Pools = 64;

    /// <summary>Users who were sent to a server and are awaited there. Further ones are sent, and not awaited.</summary>
    public const int Reservations = 10_000;

    /// <summary>Records of others that are remembered.</summary>
    public const int FoundRecords = Nodes;

    /// <summary>Relays.</summary>
    public const int Relays = 4 * Nodes;

    /// <summary>Ports besides that of its VPN service by which a server is reached through others.</summary>
    public const int RelayedPorts = 16;

    /// <summary>Operations that are under way or wait for another try.</summary>
    public const int UnfinishedOperations = 1_000;

    /// <summary>Newest finished operations that are kept to be shown.</summary>
    public const int FinishedOperations = 256;

    /// <summary>Newest incidents that are kept to be shown.</summary>
    public const int Incidents = 256;

    /// <summary>Observers that look at the servers from networks where users are.</summary>
    public const int Observers = 256;

    /// <summary>Networks whose users a server tells about.</summary>
    public const int NetworksPerServer = 64;

    /// <summary>Connections from one network to one server that are believed.</summary>
    public const int ConnectionsPerNetwork = 1_000_000;

    /// <summary>Characters of an observer's name, and of its network's.</summary>
    public const int ObserverLength = 64;

    /// <summary>Characters of what an observer saw. It is kept for each server.</summary>
    public const int EvidenceLength = 128;

    /// <summary>Characters of a free text, such as an error.</summary>
    public const int TextLength = 512;

    /// <summary>Characters of a name: those of a node and of a cluster have to fit into the comment of a record.</summary>
    public const int NameLength = 32;
}
