namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the degraded controllers of the asked node, and those that the other servers have reported.</summary>
internal static class ControllerFindings
{
    // A retry fixes most failures. After this long it is unlikely to.
    private const long PersistentAfterMs = 60_000;

    private const string EngineSupervisor = "EngineSupervisor";
    private const string NextStartCheck = "NextStartCheck";
    private const string Site = "SiteSupervisor";
    private const string Edge = "EdgeSupervisor";

    private static readonly string[] DnsWriters = ["VoterDiscoveryController", "TakeoverPublisher"];

    /// <summary>The degraded controllers, the asked node's first.</summary>
    public static IEnumerable<(string Server, string Controller, long SinceUnixMs)> Degraded(FleetData fleet, NodeView view) =>
        [
            .. view.Degraded.Select(controller => (view.Name, controller.Key, controller.Value)),
            .. from server in fleet.Vitals
            where server.Key != view.Name && server.Value.IsFresh(view.NowUnixMs)
            from controller in server.Value.Degraded
            select (server.Key, controller.Key, controller.Value),
        ];

    /// <summary>One finding for each failing program, and one for the other controllers of each server.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        from one in Degraded(fleet, view)
        where one.Server == view.Name || fleet.FindServer(one.Server) is not { CrashedSince: not null }
        let isProgram = one.Controller is EngineSupervisor or NextStartCheck or Site or Edge
        group one by (one.Server, Program: isProgram ? one.Controller : "") into same
        let server = same.Key.Server
        let since = same.Min(one => one.SinceUnixMs)
        select same.Key.Program switch
        {
            EngineSupervisor => new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("engine_keeps_failing", $"The VPN engine of {server:server} keeps failing"),
                since,
                Message.Of("failure_disconnects", $"Each failure disconnects its users."),
                Fix(server, server == view.Name ? view.Vpn.LastCrash?.Reason : null)
            ).As(FindingKind.Engine, server),
            NextStartCheck => new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("engine_would_not_start", $"The VPN engine of {server:server} would not start again"),
                since,
                Message.Of("serves_until_restart", $"It serves until its next restart or a reboot, so do not restart it yet."),
                Fix(server, EngineFaults.Of(fleet, view, server).NextStart)
            ).As(FindingKind.Degraded, server),
            Site => Restarted(Message.Of("site_fails", $"The site of {server:server} is failing"), server, since, view),
            Edge => Restarted(Message.Of("edge_fails", $"The edge proxy of {server:server} is failing"), server, since, view),
            _ => Retried(server, [.. same.Select(one => one.Controller)], since, view),
        };

    private static Message Fix(string server, string? cause) =>
        cause is { Length: > 0 } ? Message.Of("fix_cause", $"Fix the cause: {Words.Sentence(cause):error}") : Wait.SeeLog(server);

    // These are also degraded by a single failed start, as after a reboot.
    private static Verdict Restarted(Message problem, string server, long since, NodeView view) =>
        new Wait(
            problem,
            since,
            Message.Of(
                "program_restarted",
                $"It does not start, or has crashed repeatedly. " + $"The node restarts it, but connections fail meanwhile."
            ),
            PersistentAfterMs,
            Wait.SeeLog(server)
        )
        {
            OverdueProblem = problem,
        }
            .At(view.NowUnixMs)
            .As(FindingKind.Program, server);

    private static Verdict Retried(string server, string[] controllers, long since, NodeView view)
    {
        Message problem = Message.Of("server_degraded", $"{server:server} is degraded");
        Message action = Message.Of(
            "controllers_retried",
            $"{server:server} keeps running and retries {Message.List(controllers):controllers}."
        );
        (FindingKind kind, long limitMs) = controllers.All(DnsWriters.Contains)
            ? (FindingKind.DnsPending, DomainFindings.ChangeLimitMs)
            : (FindingKind.Degraded, PersistentAfterMs);
        IEnumerable<Message> errors = controllers
            .Where(_ => server == view.Name)
            .Select(name => (Message)view.ControllerErrors.GetValueOrDefault(name, ""));
        return new Wait(problem, since, action, limitMs, Message.Join(" ", errors.Append(Wait.SeeLog(server)))) { OverdueProblem = problem }
            .At(view.NowUnixMs)
            .As(kind, server);
    }
}
