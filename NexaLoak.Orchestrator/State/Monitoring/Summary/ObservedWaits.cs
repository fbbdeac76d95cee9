using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>The waits whose start the state does not record. Each node times them itself, in <see cref="NodeView.WaitStarts"/>.</summary>
internal static class ObservedWaits
{
    public const string Adoption = "adoption";
    public const string CatchingUp = "catching-up";
    public const string PrivateServer = "private-server";
    public const string EngineRequest = "engine-request";

    /// <summary>The wait for an engine that should run. After an operator's stop, it begins with the start.</summary>
    public static string EngineRestart(string server) => $"engine-restart/{server}";

    /// <summary>The drain of a server before its engine restarts.</summary>
    public static string RestartDrain(string server) => $"restart-drain/{server}";

    /// <summary>The wait of a VPN service that answers again, and still counts as down.</summary>
    public static string Recovery(string server) => $"recovery/{server}";

    /// <summary>The wait for the first word of a server that is down, in a new term.</summary>
    public static string FirstReport(string server) => $"first-report/{server}";

    /// <summary>A server's wait for its DNS record. For a server in reserve, it begins when another record makes room.</summary>
    public static string Publication(FleetData fleet, string server) => $"publication/{server}/{fleet.Published.Count}";

    /// <summary>The waits that are in progress.</summary>
    public static IEnumerable<string> Of(FleetData fleet, string self, bool isCatchingUp, VpnReport vpn)
    {
        string?[] waits =
        [
            isCatchingUp ? CatchingUp : null,
            .. from server in fleet.Vitals.Keys.Union([self])
            let engine = server == self ? EngineErrors.Of(vpn) : fleet.Vitals[server].Engine
            where engine.Exit.Length > 0 && fleet.Services.GetValueOrDefault(server) is not { IsStopped: true }
            select EngineRestart(server),
            fleet.Containment.WaitingUsers > 0 ? PrivateServer : null,
            fleet.Engine.Requested.Length > 0 && !fleet.VpnRollout.IsActive ? EngineRequest : null,
            .. fleet.RestartDrains.Where(fleet.IsDrainedForRestart).Select(RestartDrain),
            .. fleet.Services.Keys.Where(server => ServerReview.IsServiceBack(fleet, server)).Select(Recovery),
            .. fleet.Nodes.Keys.Where(server => ServerReview.IsUnheard(fleet, server)).Select(FirstReport),
            fleet.Names.Found.Exists(found => found.IsWanted) ? Adoption : null,
            .. from node in fleet.Nodes.Values
            where !fleet.Published.ContainsKey(node.Address) && fleet.Server(node).AcceptsUsers && !fleet.IsDrainedForRestart(node.Name)
            select Publication(fleet, node.Name),
        ];
        return waits.OfType<string>();
    }
}
