using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>What a node knows of its own, beside the replicated state.</summary>
internal sealed record NodeView
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>Whether it is a server that does not vote, and knows its own part of the state only.</summary>
    public bool IsExit { get; init; }

    /// <summary>Whether it runs as an entry server.</summary>
    public bool IsEntry { get; init; }

    /// <summary>How many servers the domain shows at most.</summary>
    public int MostPublished { get; init; } = int.MaxValue;

    /// <summary>How long a voter may be silent until another server takes its vote.</summary>
    public long ReplaceAfterMs { get; init; } = 600_000;

    /// <summary>How long a crashed server must work before it counts as recovered.</summary>
    public long RecoveryMs { get; init; } = 5_000;

    /// <summary>The same for a VPN service that has failed many times.</summary>
    public long MaxRecoveryMs { get; init; } = 600_000;

    /// <summary>How long a server may be lost before the fleet provisions a replacement.</summary>
    public long ProvisionAfterMs { get; init; } = 600_000;

    /// <summary>How long the fleet keeps an unknown server or an orphaned address.</summary>
    public long OrphanGraceMs { get; init; } = 1_800_000;

    /// <summary>How many spare voters the fleet should have.</summary>
    public int WantedSpares { get; init; } = Membership.Spares.DefaultCount;

    /// <summary>Names of the cluster's members, by Raft id.</summary>
    public required ImmutableSortedDictionary<ulong, string> Members { get; init; }

    /// <summary>Whether the fleet has a standby besides the <see cref="Members"/>.</summary>
    public bool HasStandby { get; init; }

    /// <summary>The voter from which this node could take over; <c>null</c> for none.</summary>
    public string? MayTakeOverFrom { get; init; }

    /// <summary>The server that has taken over from this one; <c>null</c> for none.</summary>
    public string? SupersededBy { get; init; }

    /// <summary>Its clock, in milliseconds since 1970-01-01 UTC.</summary>
    public required long NowUnixMs { get; init; }

    /// <summary>Its Raft term.</summary>
    public ulong Term { get; init; }

    /// <summary>The leader that it follows, by name; <c>null</c> while it knows of none.</summary>
    public string? Leader { get; init; }

    /// <summary>Whether it has applied all that was committed when it found its leader. Else the replicated state is old.</summary>
    public bool IsFresh { get; init; }

    /// <summary>When it last heard a leader, or led; 0 when it never did.</summary>
    public long LeaderHeardUnixMs { get; init; }

    /// <summary>When its process began.</summary>
    public long StartedUnixMs { get; init; }

    /// <summary>What is wrong with the node itself, in words; empty while all is well.</summary>
    public string Trouble { get; init; } = "";

    /// <summary>The free space for its data directory, at least 1; 0 if it is unknown.</summary>
    public uint DiskFreeMib { get; init; }

    /// <summary>Its degraded controllers by name, each with the time of its first failure.</summary>
    public ImmutableSortedDictionary<string, long> Degraded { get; init; } = ImmutableSortedDictionary<string, long>.Empty;

    /// <summary>The last error of each of its controllers that names a remedy.</summary>
    public ImmutableDictionary<string, string> ControllerErrors { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>What its own probes of the VPN services show now, by name of the server.</summary>
    public ImmutableDictionary<string, ServiceReport> Sightings { get; init; } = ImmutableDictionary<string, ServiceReport>.Empty;

    /// <summary>How its own VPN service fares.</summary>
    public VpnReport Vpn { get; init; } = VpnReport.Elsewhere;

    /// <summary>How many active users the VPN config gives no link, and why the first of them has none.</summary>
    public (int Count, string Reason) UsersWithoutLink { get; init; } = (0, "");

    /// <summary>How many imported users hold only links that do not work, and why one of those does not.</summary>
    public (int Count, string Reason) UsersWithBrokenLinks { get; init; } = (0, "");

    /// <summary>The finding that users have moved to reserves, which needs the VPN config's links; <c>null</c> if they have not.</summary>
    public Verdict? BlockedPath { get; init; }

    /// <summary>The findings on closed ports and failing paths, which need those links too.</summary>
    public IReadOnlyList<Verdict> PathFindings { get; init; } = [];

    /// <summary>What the operator must do before users have a path over UDP; <c>null</c> if they have one.</summary>
    public Message? RemedyForUdp { get; init; }

    /// <summary>The certificates that it serves.</summary>
    public IReadOnlyList<ServedCertificate> Certificates { get; init; } = [];

    /// <summary>Whether all client paths lead outside the fleet, so that none is known to work.</summary>
    public bool ArePathsUntested { get; init; }

    /// <summary>Which kinds of commands the nodes said that they know.</summary>
    public KindAnnouncements Announcements { get; init; } = KindAnnouncements.None;

    /// <summary>When this node first noticed each of the <see cref="ObservedWaits"/> that is in progress.</summary>
    public ImmutableDictionary<string, long> WaitStarts { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>When one of the <see cref="ObservedWaits"/> began. One that the node has yet to notice has just begun.</summary>
    public long StartOf(string wait) => WaitStarts.GetValueOrDefault(wait, NowUnixMs);
}
