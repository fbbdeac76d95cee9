using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Commands about end-to-end checks.</summary>
internal static class CheckCommands
{
    /// <summary>The most results in a report.</summary>
    public const int MaxResults = 128;

    /// <summary>The longest inbound name, target or detail in a result.</summary>
    public const int MaxTextLength = 200;

    /// <summary>A server reports its own results.</summary>
    public static Transition Report(FleetData fleet, ReportChecks report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } server)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        if (report.Results.Count > MaxResults || !report.Results.All(IsValid))
        {
            return Transition.Refused(fleet, "The report has too many check results, or an invalid one.");
        }

        ServerChecks known = fleet.ChecksOf(server.Name);
        return Store(
            fleet,
            server.Name,
            known with
            {
                IsInconclusive = report.IsInconclusive,
                Results = report.IsInconclusive ? known.Results : [.. report.Results.Select(CheckResult.From).Select(Dated)],
            }
        );

        CheckResult Dated(CheckResult result) =>
            result with
            {
                SinceUnixMs = !result.IsFailure
                    ? 0
                    : known.Results.FirstOrDefault(old => old.IsFailure && old.IsSameCheck(result))?.SinceUnixMs ?? origin.TimeUnixMs,
            };
    }

    /// <summary>A server reports what its engine runs with.</summary>
    public static Transition Report(FleetData fleet, ReportApplied report, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is { } server && report.RealityKey.Length <= RealityKeys.FingerprintLength
            ? Store(fleet, server.Name, fleet.ChecksOf(server.Name) with { Applied = AppliedState.From(report) })
            : Transition.Refused(fleet, "The node is not registered, or the key's fingerprint is too long.");

    /// <summary>A server reports whether its engine lacks CPU.</summary>
    public static Transition Report(FleetData fleet, ReportOverload report, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is { Name: var server }
            ? Store(fleet, server, fleet.ChecksOf(server) with { OverloadedSinceUnixMs = report.IsOverloaded ? origin.TimeUnixMs : 0 })
            : Transition.Refused(fleet, "The node is not registered.");

    /// <summary>The leader sets or clears a server's fault.</summary>
    public static Transition Judge(FleetData fleet, JudgeChecks verdict)
    {
        if (
            !fleet.Nodes.ContainsKey(verdict.Name)
            || !Enum.IsDefined(verdict.Stage)
            || verdict.Stage == CheckStage.Unchecked
            || !FleetRules.IsText(verdict.Detail)
        )
        {
            return Transition.Refused(fleet, "The health status is invalid, or is for a node that is not registered.");
        }

        CheckFault? fault = verdict.Stage == CheckStage.None ? null : new CheckFault(verdict.Stage, verdict.Detail);
        return Store(fleet, verdict.Name, fleet.ChecksOf(verdict.Name) with { Fault = fault });
    }

    private static Transition Store(FleetData fleet, string server, ServerChecks checks) =>
        Transition.Accepted(
            fleet with
            {
                Checks = checks is { Results.IsEmpty: true, IsInconclusive: false, Applied: null, Fault: null, OverloadedSinceUnixMs: 0 }
                    ? fleet.Checks.Remove(server)
                    : fleet.Checks.SetItem(server, checks),
            }
        );

    private static bool IsValid(CheckResultRecord result) =>
        Enum.IsDefined(result.Stage)
        && FleetRules.IsTime(result.ExpiredUnixMs)
        && ((string[])[result.Inbound, result.Target, result.Detail]).All(text => text.Length <= MaxTextLength && FleetRules.IsText(text));
}
