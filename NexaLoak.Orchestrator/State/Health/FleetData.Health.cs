using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Health feature.
internal sealed partial record FleetData
{
    /// <summary>The nodes' probes of each other's VPN ports, except those by nodes that the leader cannot reach.</summary>
    public ImmutableSortedDictionary<ReportKey, ServiceReport> Reports { get; init; } =
        ImmutableSortedDictionary<ReportKey, ServiceReport>.Empty;

    /// <summary>The health of each live node's VPN service, by node name.</summary>
    public ImmutableSortedDictionary<string, ServiceVerdict> Services { get; init; } =
        ImmutableSortedDictionary.Create<string, ServiceVerdict>(StringComparer.Ordinal);

    /// <summary>The end-to-end checks of the servers that run their own engine, by node name.</summary>
    public ImmutableSortedDictionary<string, ServerChecks> Checks { get; init; } =
        ImmutableSortedDictionary.Create<string, ServerChecks>(StringComparer.Ordinal);

    /// <summary>The checks of one server.</summary>
    public ServerChecks ChecksOf(string server) => Checks.GetValueOrDefault(server, ServerChecks.None);
}
