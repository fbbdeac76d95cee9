namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Gives a server with a full disk one finding, with the likely effects. Their own remedies would not help.</summary>
internal static class FullDisks
{
    /// <summary>With less free space, the log cannot add a file.</summary>
    public const uint LimitMib = 16;

    private static readonly string[] Effects =
    [
        "check_fails",
        "check_fails_on",
        "config_unusable",
        "contact_lost",
        "edge_fails",
        "engine_keeps_failing",
        "path_port_closed",
        "reserve_fails",
        "server_degraded",
        "site_fails",
        "target_check_fails",
        "test_not_passed",
        "vpn_down",
        "vpn_exited",
        "vpn_stays_down",
    ];

    /// <summary>A finding that also concerns a server with free space stays as it is.</summary>
    public static IEnumerable<Verdict> Explain(FleetData fleet, NodeView view, IEnumerable<Verdict> findings)
    {
        List<string> full =
        [
            .. view.IsDiskFull ? [view.Name] : (string[])[],
            .. from server in fleet.Vitals
            where view.IsFresh && server.Key != view.Name && server.Value.DiskFreeMib is > 0 and < LimitMib
            where server.Value.IsFresh(view.NowUnixMs)
            select server.Key,
        ];
        if (full.Count == 0)
        {
            return findings;
        }

        ILookup<bool, Verdict> isEffect = findings.ToLookup(finding =>
            AffectedServers(fleet, finding.Problem) is [_, ..] servers && servers.All(full.Contains)
        );
        Verdict? own = view.IsDiskFull ? Findings.Trouble(view).SingleOrDefault() : null;
        return
        [
            .. from server in full
            let effects = isEffect[true]
                .Select(finding => finding.Problem)
                .Where(problem => AffectedServers(fleet, problem).Contains(server))
            select WithEffects(server == view.Name && own is not null ? own : Reported(server), Message.Join("; ", effects)),
            .. isEffect[false].Where(finding => finding != own),
        ];
    }

    private static Verdict Reported(string server) =>
        new(
            VerdictLevel.NeedsYou,
            Message.Of("disk_full", $"The disk of {server:server} is full"),
            0,
            Message.Of("stops_without_space", $"The node stops when it cannot write."),
            Message.Of("free_disk_space", $"Free some space on {server:server}.")
        );

    private static Verdict WithEffects(Verdict cause, Message effects) =>
        effects.Text.Length == 0
            ? cause
            : cause with
            {
                Action = Message.Join(" ", cause.Action, Message.Of("likely_effects", $"Likely effects: {effects:effects}.")),
            };

    /// <returns>None if a full disk cannot cause the problem.</returns>
    private static string[] AffectedServers(FleetData fleet, Message problem) =>
        problem.Code == "overdue" ? AffectedServers(fleet, problem.Args!["problem"])
        : !Effects.Contains(problem.Code) ? []
        : (problem.Args!.GetValueOrDefault("server") ?? problem.Args!.GetValueOrDefault("servers")) switch
        {
            null => [],
            { Code: "all_servers" } => [.. fleet.Nodes.Keys],
            var names => names.Text.Split([", ", " and "], StringSplitOptions.None),
        };
}
