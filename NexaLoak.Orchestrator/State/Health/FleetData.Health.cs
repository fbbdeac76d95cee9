using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Health feature.
internal sealed partial record FleetData
{
    /// <summary>The nodes' probes of each other's VPN ports, except those by nodes that the leader cannot reach.</summary>
    public ImmutableSortedDictionary<ReportKey, ServiceReport> Reports { get; init; } =
        ImmutableSortedDictionary<ReportKey, ServiceReport>.Empty;

    /// <summary>The servers' probes of each other's IPv6 addresses.</summary>
    public ImmutableSortedDictionary<ReportKey, Ipv6Report> Ipv6Reports { get; init; } =
        ImmutableSortedDictionary<ReportKey, Ipv6Report>.Empty;

    /// <summary>The health of each live node's VPN service, by node name.</summary>
    public ImmutableSortedDictionary<string, ServiceVerdict> Services { get; init; } =
        ImmutableSortedDictionary.Create<string, ServiceVerdict>(StringComparer.Ordinal);

    /// <summary>The end-to-end checks of the servers that run their own engine, by node name.</summary>
    public ImmutableSortedDictionary<string, ServerChecks> Checks { get; init; } =
        ImmutableSortedDictionary.Create<string, ServerChecks>(StringComparer.Ordinal);

    /// <summary>A server's role, condition and capabilities.</summary>
    public ServerView Server(FleetNode node) => new(this, node);

    /// <summary>The view of the server with a name; <c>null</c> if it is not a member.</summary>
    public ServerView? FindServer(string name) => Nodes.TryGetValue(name, out FleetNode? node) ? Server(node) : null;

    /// <summary>The checks of one server.</summary>
    public ServerChecks ChecksOf(string server) => Checks.GetValueOrDefault(server, ServerChecks.None);
}
