using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Tells an operator where the fleet rents servers, how much of its limits is used, and what is in the way.</summary>
internal static class CloudTable
{
    /// <summary>A few lines. No token is in them.</summary>
    public static string Of(CloudPlan plan, FleetData fleet, ulong term, long nowUnixMs)
    {
        FleetMachines machines = fleet.Machines;
        if (plan.Limits is not { } limits)
        {
            return "No cloud provider is configured. Set providers with 'nexaloak clouds set FILE'.";
        }

        Machine[] standing = [.. machines.Machines.Values.Where(machine => machine.IsStanding)];
        var text = new StringBuilder();
        text.Append(
            CultureInfo.InvariantCulture,
            $"{standing.Length} of {limits.Machines} servers are provisioned, for "
                + $"{CostTable.Totals(limits, fleet, nowUnixMs)} a month\n");
        foreach (ICloud cloud in plan.Clouds)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{cloud.Name}: {Words.List(cloud.Regions)}; {standing.Count(machine => machine.Cloud == cloud.Name)} provisioned\n");
        }

        foreach (string line in CostTable.Lines(fleet, nowUnixMs))
        {
            text.Append(line).Append('\n');
        }

        foreach ((string place, ClosedCloud closed) in machines.Closed
            .Where(one => one.Value.UntilUnixMs > nowUnixMs && !InterimDecisions.IsDecision(one.Key)))
        {
            text.Append(
                CultureInfo.InvariantCulture, $"{place} is paused until {Words.Moment(closed.UntilUnixMs, nowUnixMs)}: {closed.Reason}\n");
        }

        text.Append(CultureInfo.InvariantCulture, $"automatic deletions: {DeletionFindings.Describe(fleet, term, nowUnixMs) ?? "none"}\n");
        string undecided = DeletionRules.WhyNot(fleet, term, nowUnixMs) is null ? "will be deleted" : "waits for your decision";
        foreach (UnknownServer server in DeletionFindings.UnknownServers(fleet))
        {
            string fate = server.Decision switch
            {
                ServerDecision.Keep => "is kept", ServerDecision.Delete => "is being deleted", _ => undecided,
            };
            text.Append(CultureInfo.InvariantCulture, $"unknown server {server.Title} {fate}\n");
        }

        return text.ToString().TrimEnd();
    }
}
