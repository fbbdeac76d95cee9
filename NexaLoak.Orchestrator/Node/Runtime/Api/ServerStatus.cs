namespace NexaLoak.Orchestrator.Api;

/// <summary>One server, as the asked node can tell.</summary>
internal sealed record ServerStatus
{
    /// <summary>Its name.</summary>
    public required string Id { get; init; }

    /// <summary>Its public address; empty for one that has never reported.</summary>
    public required string Address { get; init; }

    /// <summary>Its public IPv6 address; <c>null</c> for none.</summary>
    public string? Ipv6 { get; init; }

    /// <summary><c>leader</c>, <c>voter</c>, or <c>exit</c> for one without a vote.</summary>
    public required string? Role { get; init; }

    /// <summary>A voter's Raft port and fleet port, as <c>address:port</c>; <c>null</c> for an exit node, and while unknown.</summary>
    public string? RaftAddress { get; init; }

    /// <inheritdoc cref="RaftAddress"/>
    public string? FleetAddress { get; init; }

    /// <summary><c>unknown</c>, <c>new</c>, <c>healthy</c>, <c>down</c>, <c>silent</c>, <c>crashed</c>, <c>banned</c> or <c>drained</c>.</summary>
    public required string State { get; init; }

    /// <summary>Since when; <c>null</c> when that is not known.</summary>
    public required DateTimeOffset? Since { get; init; }

    /// <summary>Whether the domain names it, as far as the asked node knows.</summary>
    public required bool Published { get; init; }

    /// <summary>Whether the domain names it by a record of somebody else, which the fleet does not touch.</summary>
    public bool ByHand { get; init; }

    /// <summary>Why it is not published, or what else there is to say; empty when all is well.</summary>
    public required string Why { get; init; }

    /// <summary>Names of the servers that lead its users there, where only those do.</summary>
    public IReadOnlyList<string> Through { get; init; } = [];

    /// <summary>Whether it is an entry server. Its role is then <c>exit</c>, as for every server without a vote.</summary>
    public bool Entry { get; init; }

    /// <summary>Whether it is being removed from the fleet.</summary>
    public bool Leaving { get; init; }

    /// <summary>Whether it leads the users of others on.</summary>
    public bool Relays { get; init; }

    /// <summary>Version of the fleet's document that its VPN service runs by; 0 for none, and while that is not known.</summary>
    public ulong DocumentVersion { get; init; }

    /// <summary>Where it stands and who rents it out, as the operator calls them; <c>null</c> when he does not say.</summary>
    public string? Country { get; init; }

    /// <inheritdoc cref="Country"/>
    public string? Provider { get; init; }

    /// <summary>The name of its location in users' apps; <c>null</c> for none.</summary>
    public string? Title { get; init; }

    /// <summary>Users who are connected through it; <c>null</c> when nobody counts them.</summary>
    public int? Users { get; init; }

    /// <summary>Shares of its processors and its memory that are taken, 0 to 1; <c>null</c> while it does not tell.</summary>
    public double? Processor { get; init; }

    /// <inheritdoc cref="Processor"/>
    public double? Memory { get; init; }

    /// <summary>How many milliseconds its VPN service takes to answer the others; <c>null</c> while nobody tells.</summary>
    public uint? ResponseMs { get; init; }

    /// <summary>What passes through its network interfaces, the busier direction; <c>null</c> while it does not tell.</summary>
    public double? MegabitsPerSecond { get; init; }

    /// <summary>Raft's term and the last entry of its log, as it said within the past half minute; <c>null</c> for one without a vote.</summary>
    public ulong? Term { get; init; }

    /// <inheritdoc cref="Term"/>
    public ulong? LogIndex { get; init; }

    /// <summary>One of the words of <see cref="EndToEndStatus"/>; <c>null</c> from earlier versions.</summary>
    public string? EndToEnd { get; init; }

    /// <summary>The networks whose observers do not reach it; <c>null</c> from earlier versions.</summary>
    public IReadOnlyList<string>? BlockedFrom { get; init; }

    /// <summary>Names of the nodes that reach its VPN port.</summary>
    public required IReadOnlyList<string> ReachedBy { get; init; }

    /// <summary>Names of the nodes that do not.</summary>
    public required IReadOnlyList<string> NotReachedBy { get; init; }
}
