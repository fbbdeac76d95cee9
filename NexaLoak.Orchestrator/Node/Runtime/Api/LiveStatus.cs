using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api;

/// <summary>What the dashboard shows. <c>GET /api/v1/events</c> sends all of its parts first, then those that changed.</summary>
internal sealed record LiveStatus
{
    /// <summary>Name of the node that answers.</summary>
    public required string ServedBy { get; init; }

    /// <summary>Where the same page is to be had, as <c>host:port</c>.</summary>
    public required IReadOnlyList<string> OtherDashboards { get; init; }

    /// <summary>Who has to act, and why.</summary>
    public required VerdictStatus Verdict { get; init; }

    /// <summary>The causes that the verdict sums up, the most severe first, then their effects.</summary>
    public IReadOnlyList<VerdictStatus> Problems { get; init; } = [];

    /// <summary>What is unprotected.</summary>
    public IReadOnlyList<AdviceResponse> Advice { get; init; } = [];

    /// <summary>The cluster's votes.</summary>
    public required VotesStatus Raft { get; init; }

    /// <summary>Every server, by name.</summary>
    public required IReadOnlyList<ServerStatus> Servers { get; init; }

    /// <summary>The VPN service of the node that answers, and the fleet's document for all of them.</summary>
    public required VpnStatus Vpn { get; init; }

    /// <summary>The servers that the fleet rents.</summary>
    public required IReadOnlyList<RentedStatus> Rented { get; init; }

    /// <summary>Changes of the domain that are under way or wait for their next try.</summary>
    public required IReadOnlyList<LiveOperation> Operations { get; init; }

    /// <summary>What the domain holds, and what will change.</summary>
    public required LiveDomain Domain { get; init; }

    /// <summary>The countries that have a name of their own.</summary>
    public required IReadOnlyList<LiveCountry> Countries { get; init; }

    /// <summary>What everybody was told lately, the newest first.</summary>
    public required IReadOnlyList<LiveAnnouncement> Announcements { get; init; }

    /// <summary>Who looks at the servers from where users are.</summary>
    public required IReadOnlyList<LiveNetwork> Networks { get; init; }

    /// <summary>What has passed; <c>null</c> before anything was counted.</summary>
    public required LiveTraffic? Traffic { get; init; }

    /// <summary>The private network over all servers; <c>null</c> for a fleet without one.</summary>
    public required LiveMesh? Mesh { get; init; }

    /// <summary>What befell the servers, the newest first.</summary>
    public required IReadOnlyList<LiveIncident> Incidents { get; init; }
}
