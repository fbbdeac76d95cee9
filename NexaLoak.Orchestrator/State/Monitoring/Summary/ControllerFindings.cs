namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the degraded controllers of the asked node, and those that the other servers have reported.</summary>
internal static class ControllerFindings
{
    // A retry fixes most failures. After this long it is unlikely to.
    private const long PersistentAfterMs = 60_000;

    private const string EngineSupervisor = "EngineSupervisor";
    private const string NextStartCheck = "NextStartCheck";

    /// <summary>The degraded controllers, the asked node's first.</summary>
    public static IEnumerable<(string Server, string Controller, long SinceUnixMs)> Degraded(FleetData fleet, NodeView view) =>
        [
            .. view.Degraded.Select(controller => (view.Name, controller.Key, controller.Value)),
            .. from server in fleet.Vitals
            where server.Key != view.Name && server.Value.IsFresh(view.NowUnixMs)
            from controller in server.Value.Degraded
            select (server.Key, controller.Key, controller.Value),
        ];

    /// <summary>One finding for each server that has any, and one for each program that keeps failing.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        [.. FailingEngines(fleet, view), .. FailingRestarts(fleet, view), .. FailingPrograms(fleet, view), .. Retries(fleet, view)];

    private static bool IsLive(FleetData fleet, NodeView view, string server) =>
        server == view.Name || fleet.FindServer(server) is not { CrashedSince: not null };

    // Its supervisor has already retried.
    private static IEnumerable<Verdict> FailingEngines(FleetData fleet, NodeView view) =>
        from controller in Degraded(fleet, view)
        where controller.Controller == EngineSupervisor && IsLive(fleet, view, controller.Server)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("engine_keeps_failing", $"The VPN engine of {controller.Server:server} keeps failing"),
            controller.SinceUnixMs,
            Message.Of("failure_disconnects", $"Each failure disconnects its users."),
            controller.Server == view.Name && view.Vpn.LastCrash is { } crash
                ? Message.Of("fix_cause", $"Fix the cause: {Words.Sentence(crash.Reason):error}")
                : Wait.SeeLog(controller.Server)
        );

    private static IEnumerable<Verdict> FailingRestarts(FleetData fleet, NodeView view) =>
        from controller in Degraded(fleet, view)
        where controller.Controller == NextStartCheck && IsLive(fleet, view, controller.Server)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("engine_would_not_start", $"The VPN engine of {controller.Server:server} would not start again"),
            controller.SinceUnixMs,
            Message.Of("serves_until_restart", $"It serves until its next restart or a reboot, so do not restart it yet."),
            controller.Server == view.Name && view.Vpn.RestartError is { Length: > 0 } cause
                ? Message.Of("fix_cause", $"Fix the cause: {Words.Sentence(cause):error}")
                : Wait.SeeLog(controller.Server)
        );

    // These are also degraded by a single failed start, as after a reboot.
    private static IEnumerable<Verdict> FailingPrograms(FleetData fleet, NodeView view) =>
        from controller in Degraded(fleet, view)
        let problem = ProgramProblem(controller.Controller, controller.Server)
        where problem is not null && IsLive(fleet, view, controller.Server)
        select new Wait(
            problem,
            controller.SinceUnixMs,
            Message.Of(
                "program_restarted",
                $"It does not start, or has crashed repeatedly. The node restarts it, but connections fail meanwhile."
            ),
            PersistentAfterMs,
            Wait.SeeLog(controller.Server)
        )
        {
            OverdueProblem = problem,
        }.At(view.NowUnixMs);

    private static Message? ProgramProblem(string controller, string server) =>
        controller switch
        {
            "SiteSupervisor" => Message.Of("site_fails", $"The site of {server:server} is failing"),
            "EdgeSupervisor" => Message.Of("edge_fails", $"The edge proxy of {server:server} is failing"),
            _ => null,
        };

    private static IEnumerable<Verdict> Retries(FleetData fleet, NodeView view) =>
        from controller in Degraded(fleet, view)
        where controller.Controller is not (EngineSupervisor or NextStartCheck)
        where ProgramProblem(controller.Controller, controller.Server) is null && IsLive(fleet, view, controller.Server)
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
