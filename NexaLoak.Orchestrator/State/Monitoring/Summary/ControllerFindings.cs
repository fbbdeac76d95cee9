namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the degraded controllers of the asked node, and those that the other servers have reported.</summary>
internal static class ControllerFindings
{
    // A retry fixes most failures. After this long it is unlikely to.
    private const long PersistentAfterMs = 60_000;

    /// <summary>The degraded controllers, the asked node's first.</summary>
    public static IEnumerable<(string Server, string Controller, long SinceUnixMs)> Degraded(FleetData fleet, NodeView view) =>
        [
            .. view.Degraded.Select(controller => (view.Name, controller.Key, controller.Value)),
            .. from server in fleet.Vitals
            where server.Key != view.Name && server.Value.IsFresh(view.NowUnixMs)
            from controller in server.Value.Degraded
            select (server.Key, controller.Key, controller.Value),
        ];

    /// <summary>One finding for each server that has any.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        from controller in Degraded(fleet, view)
        where controller.Server == view.Name || fleet.FindServer(controller.Server) is not { CrashedSince: not null }
        group controller by controller.Server into server
        let problem = Message.Of("server_degraded", $"{server.Key:server} is degraded")
        select new Wait(
            problem,
            server.Min(controller => controller.SinceUnixMs),
            Message.Of(
                "controllers_retried",
                $"{server.Key:server} keeps running and retries "
                    + $"{Message.List([.. server.Select(controller => controller.Controller)]):controllers}."
            ),
            PersistentAfterMs,
            Wait.SeeLog(server.Key)
        )
        {
            OverdueProblem = problem,
        }.At(view.NowUnixMs);
}
