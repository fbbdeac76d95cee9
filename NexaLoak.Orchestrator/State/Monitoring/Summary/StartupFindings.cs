namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A server joins before it has an engine and a config, so its closed VPN port is no failure at first.</summary>
internal static class StartupFindings
{
    /// <summary>How long after the join the first start may take.</summary>
    public const long LimitMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>Whether a server has just joined and has never served.</summary>
    public static bool IsStarting(FleetData fleet, NodeView view, string server) =>
        fleet.Server(fleet.Nodes[server]).IsNew
        && view.NowUnixMs - fleet.Nodes[server].RegisteredUnixMs < LimitMs
        && fleet.Services.GetValueOrDefault(server) is not { IsStopped: true }
        && fleet.ChecksOf(server).Fault is null;

    /// <summary>The finding for such servers.</summary>
    public static Verdict Of(FleetData fleet, NodeView view, IReadOnlyList<ServerSummary> servers) =>
        new Wait(
            Message.Of("vpn_starting", $"The VPN service of {ServerFindings.Names(servers):servers} is starting"),
            servers.Min(server => fleet.Nodes[server.Name].RegisteredUnixMs),
            Message.Of("fetches_engine", $"A new server first gets the engine and the VPN config."),
            LimitMs,
            Wait.SeeLog(servers[0].Name)
        ).At(view.NowUnixMs);
}
