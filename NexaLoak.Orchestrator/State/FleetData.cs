using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>The replicated state. Immutable, and every collection is ordered, so that equal states have equal bytes.</summary>
internal sealed partial record FleetData
{
    private static readonly SecondaryIndex<ulong, FleetNode> ByRaftId = new(node => node.RaftId);
    private static readonly SecondaryIndex<string, FleetNode> ByAddress = new(node => node.Address);

    /// <summary>Before the first command.</summary>
    public static FleetData Empty { get; } = new();

    /// <summary>Registered nodes by name.</summary>
    public ImmutableSortedDictionary<string, FleetNode> Nodes { get; init; } =
        ImmutableSortedDictionary.Create<string, FleetNode>(StringComparer.Ordinal);

    /// <summary>The records of this cluster that the domain is believed to hold, by address.</summary>
    public ImmutableSortedDictionary<string, PublishedAddress> Published { get; init; } =
        ImmutableSortedDictionary.Create<string, PublishedAddress>(StringComparer.Ordinal);

    /// <summary>Operations by generation: all unfinished ones, and the newest finished ones.</summary>
    public ImmutableSortedDictionary<ulong, Operation> Operations { get; init; } = ImmutableSortedDictionary<ulong, Operation>.Empty;

    /// <summary>Operations ever begun.</summary>
    public ulong OperationsBegun { get; init; }

    /// <summary>The newest incidents, oldest first.</summary>
    public ImmutableList<Incident> Incidents { get; init; } = [];

    /// <summary>Incidents ever: the number of the newest.</summary>
    public ulong IncidentsSeen { get; init; }

    /// <summary>How the leader fares with the domain.</summary>
    public DomainStatus Domain { get; init; } = DomainStatus.Unknown;

    /// <summary>Kinds of commands beyond the first six that are carried out: every node knows them.</summary>
    public ImmutableSortedSet<uint> AgreedKinds { get; init; } = [];

    /// <summary>The operator's part of the configuration of the VPN services.</summary>
    public VpnDocument Vpn { get; init; } = VpnDocument.None;

    /// <summary>How the servers use that, by name of the node; without those that have nothing to do with it.</summary>
    public ImmutableSortedDictionary<string, DocumentUse> DocumentUses { get; init; } =
        ImmutableSortedDictionary.Create<string, DocumentUse>(StringComparer.Ordinal);

    /// <summary>What the users have sent and received, and what befell the servers.</summary>
    public FleetTraffic Traffic { get; init; } = FleetTraffic.None;

    /// <summary>Which version of the engine the services run by.</summary>
    public FleetEngine Engine { get; init; } = FleetEngine.None;

    /// <summary>The names that the fleet serves.</summary>
    public FleetNames Names { get; init; } = FleetNames.None;

    /// <summary>Who votes, who may, who may join, and who is locked out.</summary>
    public FleetMembership Membership { get; init; } = FleetMembership.None;

    /// <summary>The fleet's secrets, sealed.</summary>
    public FleetSecrets Secrets { get; init; } = FleetSecrets.None;

    /// <summary>The package that the servers get one by one; <c>null</c> for none.</summary>
    public Rollout? Rollout { get; init; }

    /// <summary>What is known of servers that a censor keeps from their users.</summary>
    public FleetBans Bans { get; init; } = FleetBans.None;

    /// <summary>IPv6 addresses of servers that have one, by name of the server.</summary>
    public ImmutableSortedDictionary<string, string> Ipv6 { get; init; } = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The servers that the fleet rents.</summary>
    public FleetMachines Machines { get; init; } = FleetMachines.None;

    /// <summary>The users of the VPN services.</summary>
    public FleetUsers Users { get; init; } = FleetUsers.None;

    /// <summary>Who may use the API, and who changed what.</summary>
    public FleetAccess Access { get; init; } = FleetAccess.None;

    /// <summary>What the operator was told of.</summary>
    public FleetAlerts Alerts { get; init; } = FleetAlerts.None;

    /// <summary>What everybody was told.</summary>
    public FleetAnnouncements Announcements { get; init; } = FleetAnnouncements.None;

    /// <summary>The servers of each country, and who was sent to which.</summary>
    public FleetPools Pools { get; init; } = FleetPools.None;

    /// <summary>Which servers are reached through which others.</summary>
    public FleetRelays Relays { get; init; } = FleetRelays.None;

    /// <summary>The private network over all servers.</summary>
    public FleetMesh Mesh { get; init; } = FleetMesh.None;
    /// <summary>The machines in the private network that are no servers, by id.</summary>
    public ImmutableSortedDictionary<ulong, Guest> Guests { get; init; } = FleetGuests.None;

    /// <summary>From where users are connected of whom that matters.</summary>
    public FleetDevices Devices { get; init; } = FleetDevices.None;

    /// <summary>
    /// The voters that exits and newcomers can reach. As long as no leader has told who votes there are none: a server that has only just joined would pass for one.
    /// </summary>
    public IEnumerable<FleetNode> ReachableVoters => Membership.Voters.IsEmpty ? [] : Nodes.Values.Where(node => Membership.Votes(node) && node.Profile.FleetAddress.Length > 0);

    /// <summary>The served names that lead to the whole fleet, and straight.</summary>
    public IEnumerable<string> CommonNames =>
        Names.Served.Where(name => name != Names.Proxied && name != Names.Admin && Pools.Named(name) is null);

    /// <summary>Whether a server is a voter that the founders' configuration files name at its present address.</summary>
    public bool IsAsFounded(FleetNode node) => Membership.Votes(node) && node is { RaftAddress: "", FormerAddress: "" };

    /// <summary>Whether a key is that of a server of the fleet.</summary>
    public bool HasServer(ByteString key) => Nodes.Values.Any(node => !node.Profile.Key.IsEmpty && node.Profile.Key == key);

    /// <summary>The node with the given Raft id, or <c>null</c>.</summary>
    public FleetNode? NodeByRaftId(ulong raftId) => ByRaftId.Find(Nodes, raftId);

    /// <summary>The node that has the given public address, or <c>null</c>.</summary>
    public FleetNode? NodeByAddress(string address) => ByAddress.Find(Nodes, address);

    /// <summary>The unfinished operation on a subject, or <c>null</c>.</summary>
    public Operation? UnfinishedOn(OperationSubject subject) =>
        Operations.Values.FirstOrDefault(operation => operation.IsUnfinished && operation.Subject == subject);

    /// <summary>Adds an incident and drops the oldest ones past the limit.</summary>
    public FleetData WithIncident(IncidentKind kind, long timeUnixMs, string node, string address, string note = "")
    {
        ulong number = IncidentsSeen + 1;
        ImmutableList<Incident> incidents = Incidents.Add(new Incident(number, timeUnixMs, kind, node, address) { Note = note });
        return this with
        {
            Incidents = incidents.Count > FleetLimits.Incidents ? incidents.RemoveAt(0) : incidents,
            IncidentsSeen = number,
            Traffic = CommandKinds.IsAgreed(this, Command.KindOneofCase.ReportTraffic) ? Traffic.With(kind, timeUnixMs, FleetTraffic.IsGuarded(this)) : Traffic,
        };
    }
}
