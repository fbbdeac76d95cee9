using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the engines that do not run.</summary>
internal static partial class EngineFaults
{
    /// <summary>The asked node's own errors, or those that a connected server has reported.</summary>
    public static EngineErrors Of(FleetData fleet, NodeView view, string server) =>
        server == view.Name ? EngineErrors.Of(view.Vpn)
        : view.IsFresh && fleet.FindServer(server) is { IsConnected: true } && fleet.Vitals.TryGetValue(server, out ServerVitals? vitals)
            ? vitals.Engine
        : EngineErrors.None;

    /// <summary>One finding for each engine that has exited, unless an operator or an upgrade has stopped it.</summary>
    public static IEnumerable<Verdict> Findings(FleetData fleet, NodeView view) =>
        from server in fleet.Vitals.Keys.Union([view.Name]).Except(UpgradeFindings.Interrupted(fleet, view))
        let error = Words.Sentence(Of(fleet, view, server).Exit)
        where error.Length > 0 && fleet.Services.GetValueOrDefault(server) is not { IsStopped: true }
        let since = view.StartOf(ObservedWaits.EngineRestart(server))
        select TakenPort().Match(error) is { Success: true } taken && !fleet.VpnRollout.RunsCandidate(server)
            ? PortInUse(server, since, taken.Groups["port"].Value, taken.Groups["unit"].Value)
            : new Wait(
                Message.Of("vpn_exited", $"The VPN service of {server:server} has exited"),
                since,
                $"{server}: {error}",
                VpnFindings.RestartMs,
                Message.Join(" ", Message.Of("fix_cause", $"Fix the cause: {error:error}"), UpgradeFindings.RollBack)
            )
            {
                OverdueProblem = Message.Of("vpn_stays_down", $"The VPN service of {server:server} has exited, and has not restarted"),
            }
                .At(view.NowUnixMs)
                .As(FindingKind.Engine, server);

    private static Verdict PortInUse(string server, long sinceUnixMs, string port, string unit) =>
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("port_in_use", $"Port {port:port} of {server:server} is already in use by another program"),
            sinceUnixMs,
            Message.Of("starts_once_free", $"The VPN engine cannot start. It starts within a minute once the port is free."),
            unit.Length > 0
                ? Message.Of(
                    "stop_port_owner",
                    $"Move {unit:unit} to another port, or run 'systemctl disable --now {unit:unit}' on {server:server}."
                )
                : Message.Of("find_port_owner", $"Find it with 'ss -ltunp sport = :{port:port}' on {server:server}, and stop or move it.")
        ).As(FindingKind.TakenPort, server);

    [GeneratedRegex(@":(?<port>\d+): bind: address already in use(.* It belongs to (?<unit>\w[\w@.-]*)\.$)?")]
    private static partial Regex TakenPort();
}
