using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Commands about the VPN services of nodes.</summary>
internal static class ServiceCommands
{
    /// <summary>A node tells what it sees of others' services.</summary>
    public static Transition Report(FleetData fleet, ReportServices report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } observer)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        if (report.Observations.Count > FleetLimits.SightingsPerReport)
        {
            return Transition.Refused(fleet, $"A report has at most {FleetLimits.SightingsPerReport} observations.");
        }

        ImmutableSortedDictionary<ReportKey, ServiceReport>.Builder reports = fleet.Reports.ToBuilder();
        ImmutableSortedDictionary<string, ServiceVerdict>.Builder services = fleet.Services.ToBuilder();
        foreach (ServiceObservation seen in report.Observations)
        {
            if (!fleet.Nodes.ContainsKey(seen.Target) || !FleetRules.IsTime(seen.SinceUnixMs))
            {
                return Transition.Refused(fleet, "An observation is of a node that is not registered, or has no valid time.");
            }

            reports[new ReportKey(observer.Name, seen.Target)] =
                new ServiceReport(seen.IsUp ? ServiceState.Up : ServiceState.Down, seen.SinceUnixMs, origin.Term);
            if (seen.Answers)
            {
                services[seen.Target] = services.GetValueOrDefault(seen.Target, ServiceVerdict.None) with { Answers = true };
            }
        }

        return Transition.Accepted(fleet with { Reports = reports.ToImmutable(), Services = services.ToImmutable() });
    }

    /// <summary>The leader judges a node's service.</summary>
    public static Transition Judge(FleetData fleet, JudgeService verdict, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(verdict.Name, out FleetNode? node))
        {
            return Transition.Refused(fleet, "The service status is for a node that is not registered.");
        }

        ServiceVerdict known = fleet.Services.GetValueOrDefault(node.Name, ServiceVerdict.None);
        if (verdict.IsDown == known.IsDown)
        {
            return Transition.Accepted(fleet);
        }

        ServiceVerdict changed = verdict.IsDown ? known.Lose(origin.TimeUnixMs) : known.Restore(origin.TimeUnixMs);
        return Transition.Accepted((fleet with { Services = fleet.Services.SetItem(node.Name, changed) }).WithIncident(
            verdict.IsDown ? IncidentKind.ServiceLost : IncidentKind.ServiceRestored, origin.TimeUnixMs, node.Name, node.Address));
    }

    /// <summary>An operator has a server's service stopped, or started anew.</summary>
    public static Transition Steer(FleetData fleet, SteerService steer)
    {
        if (!fleet.Nodes.ContainsKey(steer.Name))
        {
            return Transition.NotFound(fleet, ServerNameError.Explain(fleet, steer.Name));
        }

        ServiceVerdict known = fleet.Services.GetValueOrDefault(steer.Name, ServiceVerdict.None);
        return Transition.Accepted(fleet with { Services = fleet.Services.SetItem(steer.Name, known with { IsStopped = steer.IsStopped, Starts = known.Starts + (steer.IsStopped ? 0UL : 1) }) });
    }

    /// <summary>
    /// Once the configuration of the services has changed, their silence counts only after they have answered anew. A service that is down is not let off:
    /// it may hang, and would come back into the domain for saying nothing.
    /// </summary>
    public static FleetData ForgetAnswers(FleetData fleet) => fleet with
    {
        Services = fleet.Services.SetItems(fleet.Services
            .Where(service => service.Value is { Answers: true, IsDown: false })
            .Select(service => KeyValuePair.Create(service.Key, service.Value with { Answers = false }))),
    };
}
