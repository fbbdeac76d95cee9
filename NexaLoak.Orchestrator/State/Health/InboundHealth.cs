using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Sums up the servers' own checks of one inbound.</summary>
internal static class InboundHealth
{
    /// <summary>The names of the servers that run an engine, by the inbound's state there.</summary>
    public static ILookup<ServiceState, string> Of(FleetData fleet, string inbound) =>
        fleet.Nodes.Values.Where(node => fleet.Server(node).RunsEngine).ToLookup(node => On(fleet, node, inbound), node => node.Name);

    private static ServiceState On(FleetData fleet, FleetNode node, string inbound)
    {
        ServerChecks checks = fleet.ChecksOf(node.Name);
        bool fails = checks
            .BlockingFailures(result => result.IsFailure && result.Target != CheckResult.Trust)
            .Any(result => result.Inbound == inbound || result.Inbound.Length == 0);
        bool passes = checks.Results.Any(result => result.Inbound == inbound && result is { IsRequest: true, Stage: CheckStage.None });
        return fleet.Server(node).Condition switch
        {
            NodeCondition.Crashed => ServiceState.Down,
            NodeCondition.ControlUnreachable => ServiceState.Unknown,

            // A failed check takes the whole server out of service, but its other inbounds still work.
            NodeCondition.ServiceDown when checks.Fault is null => ServiceState.Down,
            _ when fails => ServiceState.Down,
            _ => passes && !checks.IsInconclusive ? ServiceState.Up : ServiceState.Unknown,
        };
    }
}
