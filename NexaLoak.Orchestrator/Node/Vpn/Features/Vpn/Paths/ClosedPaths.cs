using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>What follows when the port of an ordinary path is closed from outside: pure functions.</summary>
internal static class ClosedPaths
{
    /// <summary>The fault of a server whose ordinary paths are all closed, while another server has one; otherwise <c>null</c>.</summary>
    public static CheckFault? FaultOf(FleetData fleet, FleetNode server, OfferedLink[] links)
    {
        ClientServer[] paths = Ordinary(links);
        if (!fleet.Server(server).RunsEngine || HasOpenPath(server) || !Working(fleet).Any(HasOpenPath))
        {
            return null;
        }

        string name = PathChecks.NameOf(paths[0].Source.Inbound, paths[0].Source.Number);
        return new CheckResult(name, "", CheckStage.Handshake, $"port {paths[0].PortName} is closed from outside").Fault;

        bool HasOpenPath(FleetNode node) => paths.Any(path => !path.IsClosedOn(fleet.PathsOf(node.Name)));
    }

    /// <summary>One finding for each set of closed ports on servers that are in service.</summary>
    public static IEnumerable<Verdict> Findings(FleetData fleet, OfferedLink[] links) =>
        from node in Working(fleet)
        let ports = Ordinary(links)
            .Where(path => path.IsClosedOn(fleet.PathsOf(node.Name)) && !FurtherPaths.HasOwnPort(path))
            .Select(path => path.PortName)
            .Distinct()
        group node.Name by string.Join(", ", ports) into servers
        where servers.Key.Length > 0
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("path_port_closed", $"Port {servers.Key:ports} is closed on {Message.List([.. servers]):servers}"),
            0,
            Message.Of("closed_links_fail", $"Links with that port do not work there."),
            Message.Of("open_path_port", $"Start the reverse proxy if there is one, and open the port, also at the hosting company.")
        ).As(FindingKind.Reach, servers);

    /// <summary>What the operator must do before any user can escape a freeze over UDP; <c>null</c> if users already can.</summary>
    public static Message? RemedyForUdp(FleetData fleet, OfferedLink[] links) =>
        links.Select(link => link.Server!).Where(path => path.IsDatagram).ToArray() switch
        {
            [] => Message.Of("add_udp_path", $"First add Hysteria2 with {Advised.AddReserves():add}, and open its UDP port."),
            var paths when paths.All(path => Working(fleet).All(node => path.IsClosedOn(fleet.PathsOf(node.Name)))) => Message.Of(
                "open_udp_path",
                $"First open port {paths[0].PortName:port}, also at the hosting company. Until then, subscriptions have no Hysteria2."
            ),
            _ => null,
        };

    /// <summary>The servers that are in service and run an engine.</summary>
    public static IEnumerable<FleetNode> Working(FleetData fleet) =>
        fleet.Nodes.Values.Where(node => fleet.Server(node) is { Works: true, RunsEngine: true });

    // Where every path is a reserve, none has another to fall back on.
    private static ClientServer[] Ordinary(OfferedLink[] links) =>
        [.. links.Select(link => link.Server!).Where(path => !path.IsReserve || links.All(link => link.Server!.IsReserve))];
}
