using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Nodes;

/// <summary>A registered node. Times are milliseconds since 1970-01-01 UTC, by the clock of whoever proposed the change.</summary>
internal sealed record FleetNode
{
    /// <summary>Short name, such as "n1"; unique.</summary>
    public required string Name { get; init; }

    /// <summary>Its Raft id; unique.</summary>
    public required ulong RaftId { get; init; }

    /// <summary>Public IPv4 address in dotted form; unique.</summary>
    public required string Address { get; init; }

    /// <summary>Its address before the last verified change; empty if there was none.</summary>
    public string FormerAddress { get; init; } = "";

    /// <summary>The address that waits for the leader's verification; <c>null</c> for none.</summary>
    public AddressRequest? Requested { get; init; }

    /// <summary>The IPv6 address that it has announced last, even if it has withdrawn it since; empty for none.</summary>
    public string LastIpv6 { get; init; } = "";

    /// <summary>Whether <see cref="LastIpv6"/> has changed, and no other server has found this one's key there yet.</summary>
    public bool MustProveIpv6 { get; init; }

    /// <summary>TCP port of its VPN service.</summary>
    public required int ServicePort { get; init; }

    /// <summary>The port that users were given before <see cref="ServicePort"/> changed; 0 for none.</summary>
    public int FormerPort { get; init; }

    /// <summary>When <see cref="ServicePort"/> last changed.</summary>
    public long PortChangedUnixMs { get; init; }

    /// <summary>Where its HTTP API listens.</summary>
    public required string ApiAddress { get; init; }

    /// <summary>When it registered first.</summary>
    public required long RegisteredUnixMs { get; init; }

    /// <summary>The leader's verdict: decides whether the domain names the node.</summary>
    public NodeHealth Health { get; init; }

    /// <summary>When <see cref="Health"/> changed last; 0 before the first verdict.</summary>
    public long HealthSinceUnixMs { get; init; }

    /// <summary>Whether the leader hears the node's Raft messages.</summary>
    public ControlState Control { get; init; }

    /// <summary>When <see cref="Control"/> changed last; 0 before the first verdict.</summary>
    public long ControlSinceUnixMs { get; init; }

    /// <summary>Term of the leader that judged <see cref="Control"/>.</summary>
    public ulong ControlTerm { get; init; }

    /// <summary>What it tells of itself beyond its addresses. A country that an operator has set replaces its own.</summary>
    public ServerProfile Profile { get; init; } = ServerProfile.None;

    /// <summary><see cref="Profile"/> as the server reported it.</summary>
    public ServerProfile ReportedProfile => OverriddenCountry is null ? Profile : Profile with { Country = OverriddenCountry };

    /// <summary>The name of its location in users' apps; empty for none. Several servers may share it.</summary>
    public string Title { get; init; } = "";

    /// <summary>What an operator has set.</summary>
    public AssignedLocation Assigned => new(Title, OverriddenCountry is null ? "" : Profile.Country);

    /// <summary>Its Raft endpoint when it joined, of which only the port still counts; empty for a founder.</summary>
    public string RaftAddress { get; init; } = "";

    /// <summary>Since when an operator wants it out of the domain; 0 when he does not.</summary>
    public long DrainedUnixMs { get; init; }

    /// <summary>When it is to leave the fleet; 0 when it stays.</summary>
    public long RemovalDueUnixMs { get; init; }

    /// <summary>Since when the leader wants it to vote; 0 when it does not.</summary>
    public long SummonedUnixMs { get; init; }

    /// <summary>Whether it can't be reached from outside, but through others. Then its address is its <see cref="PrivateAddress"/>.</summary>
    public bool IsBehindNat { get; init; }

    /// <summary>Whether it only forwards users to the other servers. It then runs no engine, and receives no secret.</summary>
    public bool IsEntry { get; init; }

    /// <summary>Whether it has been an entry server since it joined, and so has never held a secret.</summary>
    public bool WasAlwaysEntry { get; init; }

    // The country that the server reports, while an operator's replaces it.
    private string? OverriddenCountry { get; init; }

    /// <summary>The same server after an operator's edit.</summary>
    public FleetNode WithLocation(AssignedLocation location) => With(ReportedProfile, location);

    /// <summary>The same server after it has described itself.</summary>
    public FleetNode WithReportedProfile(ServerProfile reported) => With(reported, Assigned);

    private FleetNode With(ServerProfile reported, AssignedLocation location) => this with
    {
        Title = location.Title,
        Profile = location.Country.Length == 0 ? reported : reported with { Country = location.Country },
        OverriddenCountry = location.Country.Length == 0 ? null : reported.Country,
    };
}
