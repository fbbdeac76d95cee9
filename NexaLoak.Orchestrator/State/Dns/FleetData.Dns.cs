using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

// Fields of the Dns feature.
internal sealed partial record FleetData
{
    /// <summary>What the leader knows about the domain's certificate and DNS zones.</summary>
    public DomainHealth DomainHealth { get; init; } = DomainHealth.None;

    /// <summary>The server that an A or AAAA record with this address points to.</summary>
    public FleetNode? NodeByRecord(string address) =>
        NodeByAddress(address) ?? Nodes.GetValueOrDefault(Ipv6.FirstOrDefault(server => server.Value == address).Key ?? "");

    /// <summary>Whether DNS commands may contain an address. Older versions reject IPv6, so that waits for the end of an upgrade.</summary>
    public bool AcceptsRecordAddress(string address) =>
        FleetRules.IsAddress(address) || (FleetRules.IsIpv6(address) && CommandKinds.IsAgreed(this, Command.KindOneofCase.ReportIpv6));

    /// <summary>The name of new URLs and links: the primary one, once every server accepts it.</summary>
    /// <param name="configured">The result for a fleet that does not replicate its main name yet.</param>
    public string MainName(string configured) =>
        Vpn is { Version: > 0, Names.Count: 0 }
            ? configured
            : Vpn.Names.FirstOrDefault(name => !Names.Retired.Contains(name)) ?? (Names.Primary.Length > 0 ? Names.Primary : configured);

    /// <summary>
    /// The state for the admin name's records: the voters that the leader reaches. A censor's ban does not affect a bot, but it does affect
    /// the dashboard, so banned voters are left out while that is served and another voter works.
    /// </summary>
    public FleetData BehindAdminName()
    {
        FleetNode[] voters = [.. Nodes.Values.Where(node => Membership.Votes(node) && !Server(node).IsDisconnected)];
        bool avoidsBans = Access.Dashboard != DashboardMode.Off && voters.Any(node => Server(node).Condition == NodeCondition.Healthy);
        IEnumerable<FleetNode> listed = voters.Where(node => !avoidsBans || !Bans.IsStanding(node));
        return this with
        {
            Nodes = Empty.Nodes.AddRange(listed.Select(node => KeyValuePair.Create(node.Name, node))),
            Bans = Bans with { Bans = FleetBans.None.Bans },
        };
    }

    /// <summary>All names that this node knows the fleet to serve, the main one first. An exit node knows only some.</summary>
    public string[] KnownNames => [.. Names.Served.Concat(Vpn.Names.Except(Names.Retired)).Prepend(MainName("")).Except([""])];

    /// <summary>Whether the fleet has retired its last name in a zone, which may then belong to a stranger.</summary>
    public bool HasLeftZone(string zone) => KnownNames is [_, ..] names && !names.Any(name => DomainName.IsWithin(name, zone));

    /// <summary>The names under which every server serves users, the main one first.</summary>
    public string[] NamesInUse(string configured) =>
        [.. (Vpn.Names.Count > 0 ? Vpn.Names.Except(Names.Retired) : CommonNames).Prepend(MainName(configured)).Distinct()];
}
