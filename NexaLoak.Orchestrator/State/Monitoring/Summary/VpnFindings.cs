using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with the VPN services that the fleet runs, beyond whether their ports answer.</summary>
internal static class VpnFindings
{
    /// <summary>How long a node may take to restart its engine.</summary>
    public const long RestartMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>What starts the VPN services of a new fleet.</summary>
    public static readonly Message SetFirstDocument =
        Message.Of("set_first_config",
            $"On a voter, run {Advised.IssueCertificate():issue}, {Advised.CreateExample():create} and {Advised.SetExample():set}.");

    /// <summary>Whether the node would run its VPN service if the fleet had a config for it.</summary>
    public static bool AwaitsFirstDocument(FleetData fleet, NodeView view) =>
        view.Vpn.State is VpnServiceState.Unconfigured && fleet.Vpn.Version == 0;

    /// <summary>Why a server cannot use its template, with the remedy; <c>null</c> if it can, or if an operator has stopped it.</summary>
    public static string? ConfigErrorOf(FleetData fleet, NodeView view, string server) =>
        fleet.Services.GetValueOrDefault(server) is { IsStopped: true }
            ? null
            : Refusals(fleet, view).Where(refusal => refusal.Server == server).Select(one => Words.Sentence(one.Why)).FirstOrDefault();

    /// <summary>Whether a server's engine has only just failed, and its node can still restart it.</summary>
    public static bool MayRestart(FleetData fleet, NodeView view, ServerSummary server) =>
        server is { State: ServerState.Down, IsEntry: false }
        && view.NowUnixMs - server.SinceUnixMs < RestartMs
        && fleet.FindServer(server.Name) is { IsConnected: true }
        && fleet.Services.GetValueOrDefault(server.Name) is not { IsStopped: true }
        && ConfigErrorOf(fleet, view, server.Name) is null
        && (server.Name != view.Name || view.Vpn.HostError.Length == 0)
        && fleet.ChecksOf(server.Name) is { Fault: null } checks
        && checks.Results.Any(result => result is { Target: CheckResult.Engine, Detail: not CheckResult.HungAgain });

    /// <summary>What there is to say of all documents, and of the asked node's own service.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        // No file and no other config helps a server that cannot get the secrets.
        List<(string Server, string Why)> refusals =
            [.. Refusals(fleet, view).Where(refusal => !SecretFindings.IsLockedOut(fleet, view, refusal.Server))];
        if (refusals.Count > 0)
        {
            Message names = Message.List([.. refusals.Select(refusal => refusal.Server)]);
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("config_unusable", $"{names:servers} cannot use the latest VPN config"),
                0,
                string.Join(' ', refusals.Select(refusal => Words.Sentence(refusal.Why))),
                Message.Of("provide_missing",
                    $"Provide what {names:servers} {(refusals.Count == 1 ? "lacks" : "lack")}, or set another VPN config with "
                        + $"{Advised.EditConfig():edit}."));
        }

        if (fleet.Engine.Failure.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("engine_failed",
                    $"The new engine version failed: all servers keep {fleet.Engine.Name:engine}"), fleet.Engine.SinceUnixMs,
                Words.Sentence(fleet.Engine.Failure),
                Message.Of("choose_engine",
                    $"Install another version, or cancel the update with {Advised.PinEngine(fleet.Engine.Name):pin}."));
        }

        if (view.IsFresh && AwaitsFirstDocument(fleet, view))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("no_vpn_config", $"The fleet has no VPN config yet"),
                0,
                Message.Of("starts_with_config", $"{view.Name:server} starts its VPN service once there is one."),
                SetFirstDocument);
        }

        if (view.Vpn.State is VpnServiceState.Stopped)
        {
            yield return Exited(fleet, view);
        }
    }

    /// <summary>The finding for active users who have no link. The headline omits their number, because it is the alert's key.</summary>
    public static IEnumerable<Verdict> UsersWithoutLink(NodeView view) => view.UsersWithoutLink is not ( > 0 and var count, var why) ? [] :
    [
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("users_without_link", $"There are active users without a link"),
            0,
            Message.Of("count_without_link",
                $"The VPN config has no entry for {count:count} active user{(count == 1 ? "" : "s")}. {why:reason}"),
            Message.Of("give_link",
                $"Find them with {Advised.ListUsers():list}. Change their groups with {Advised.ChangeUsers():change}, disable them, or "
                    + $"correct the config with {Advised.EditConfig():edit}.")),
    ];

    /// <summary>The finding for imported users whose links from their panel do not work.</summary>
    public static IEnumerable<Verdict> BrokenPanelLinks(NodeView view) => view.UsersWithBrokenLinks is not ( > 0 and var count, var why) ? [] :
    [
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("old_links_broken", $"The old links of imported users do not work"),
            0,
            Message.Of("count_old_links", $"Imported users without a working link who have not connected yet: {count:count}. {why:reason}"),
            Message.Of("keep_old_links",
                $"Add the panel's inbounds with {Advised.EditConfig():edit}, or send these users their new links.")),
    ];

    /// <summary>The remedy for a VPN service that an operator has stopped.</summary>
    public static Message StartService(FleetData fleet, string server)
    {
        Message start = Message.Of(
            "start_vpn", $"An operator has stopped the VPN service of {server:server}: run {Advised.StartVpn(server):start}.");

        // The engine would take the ports of a panel that the fleet has replaced.
        Message unless = Message.Of(
            "leave_stopped_for_panel",
            $"If you have gone back to your panel, leave it stopped instead, and repeat the takeover to return to the fleet.");
        return fleet.Vpn.Text.Contains("\"panelUrls\"", StringComparison.Ordinal) ? Message.Join(" ", [start, unless]) : start;
    }

    private static Verdict Exited(FleetData fleet, NodeView view) => new Wait(
        Message.Of("vpn_exited", $"The VPN service of {view.Name:server} has exited"),
        view.StartOf(ObservedWaits.EngineRestart),
        $"{view.Name}: {Words.Sentence(view.Vpn.ProcessError)}",
        RestartMs,
        fleet.Services.GetValueOrDefault(view.Name) is { IsStopped: true }
            ? StartService(fleet, view.Name)
            : Message.Of("fix_cause", $"Fix the cause: {Words.Sentence(view.Vpn.ProcessError):error}"))
    {
        OverdueProblem = Message.Of("vpn_stays_down", $"The VPN service of {view.Name:server} has exited, and has not restarted"),
    }.At(view.NowUnixMs);

    // What the asked node knows of itself is newer than what it has told the fleet. What a server lacks that is not heard, nobody knows.
    private static IEnumerable<(string Server, string Why)> Refusals(FleetData fleet, NodeView view) => fleet.DocumentUses
        .Where(use => view.IsFresh && use.Key != view.Name && fleet.Server(fleet.Nodes[use.Key]).IsConnected)
        .Select(use => (Server: use.Key, Why: use.Value.Refusal))
        .Append((Server: view.Name, Why: view.Vpn.DocumentError))
        .Where(refusal => refusal.Why.Length > 0 && !UpgradeFindings.Interrupted(fleet, view).Contains(refusal.Server))
        .OrderBy(refusal => refusal.Server, StringComparer.Ordinal);
}
