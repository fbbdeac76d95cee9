using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with the VPN services that the fleet runs, beyond whether their ports answer.</summary>
internal static class VpnFindings
{
    /// <summary>How long a node may take to restart its engine.</summary>
    public const long RestartMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>What there is to say of all documents, and of the asked node's own service.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        List<(string Server, string Why)> refusals = [.. Refusals(fleet, view)];
        if (refusals.Count > 0)
        {
            Message names = Message.List([.. refusals.Select(refusal => refusal.Server)]);
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("config_unusable", $"{names:servers} cannot use the latest VPN config"),
                0,
                "",
                Message.Join(" ", string.Join(' ', refusals.Select(refusal => Words.Sentence(refusal.Why))), Message.Of("provide_missing",
                    $"Provide what {names:servers} {(refusals.Count == 1 ? "lacks" : "lack")}, or set another VPN config with "
                        + $"{Advised.EditConfig():edit}."))).As(FindingKind.Config, refusals.Select(refusal => refusal.Server));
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

        if (view.IsFresh && view.Vpn.State is VpnServiceState.Unconfigured && fleet.Vpn.Version == 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("no_vpn_config", $"The fleet has no VPN config yet"),
                0,
                Message.Of("starts_with_config", $"{view.Name:server} starts its VPN service once there is one."),
                Message.Of("set_first_config",
                    $"On a voter, run {Advised.IssueCertificate():issue}, {Advised.CreateExample():create} and "
                        + $"{Advised.SetExample():set}."))
                .As(FindingKind.Config, fleet.Nodes.Keys);
        }

        foreach (Verdict fault in EngineFaults.Findings(fleet, view))
        {
            yield return fault;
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

    // What the asked node knows of itself is newer than what it has told the fleet. What a server lacks that is not heard, nobody knows.
    private static IEnumerable<(string Server, string Why)> Refusals(FleetData fleet, NodeView view) => fleet.DocumentUses
        .Where(use => view.IsFresh && use.Key != view.Name && fleet.Server(fleet.Nodes[use.Key]).IsConnected)
        .Select(use => (Server: use.Key, Why: use.Value.Refusal))
        .Append((Server: view.Name, Why: view.Vpn.DocumentError))
        .Where(refusal => refusal.Why.Length > 0 && !UpgradeFindings.Interrupted(fleet, view).Contains(refusal.Server))
        .OrderBy(refusal => refusal.Server, StringComparer.Ordinal);
}
