using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Machines outside the fleet that answer at a server's VPN port, because the host has given them the server's address.</summary>
internal static class Strangers
{
    /// <summary>Whether the port probes of a server reach such a machine, and so say nothing about the server.</summary>
    public static bool IsAt(FleetData fleet, string server) => fleet.Services.GetValueOrDefault(server) is { StrangerSinceUnixMs: not 0 };

    /// <summary>Stores what the leader has found. A move of the server clears it.</summary>
    public static Transition Report(FleetData fleet, ReportStranger report, CommandOrigin origin)
    {
        if (fleet.Nodes.GetValueOrDefault(report.Name)?.Address != report.Address)
        {
            return Transition.Refused(fleet, "No such server is registered at the tested address.");
        }

        ServiceVerdict known = fleet.Services.GetValueOrDefault(report.Name, ServiceVerdict.None);
        ServiceVerdict next = known with { StrangerSinceUnixMs = report.IsPresent ? origin.TimeUnixMs : 0 };
        return Transition.Accepted(
            report.IsPresent == IsAt(fleet, report.Name) ? fleet : fleet with { Services = fleet.Services.SetItem(report.Name, next) }
        );
    }
}
