using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>The servers that a committed change does not reach for now.</summary>
internal static class UnreachedServers
{
    /// <summary>Their names.</summary>
    public static string[] In(FleetData fleet) =>
        [.. fleet.Nodes.Values.Where(node => fleet.Server(node) is { IsLost: true, IsRecovering: false }).Select(node => node.Name)];

    /// <summary>A line that follows the outcome of a change; empty if there are none.</summary>
    public static string Warning(IReadOnlyList<string>? servers) =>
        servers is not { Count: > 0 }
            ? ""
            : $"\nWarning: the fleet cannot reach {Words.List(servers)}, where changes apply only when contact returns.";
}
