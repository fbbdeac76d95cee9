using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>The command by which servers tell how they fare.</summary>
internal static class VitalsCommands
{
    private const uint Whole = 1_000;
    private const uint MostMilliseconds = 60_000;
    private const int MaxControllers = 128;
    private const int MaxControllerNameLength = 64;

    // A crash loop has a finding of its own, and must not push the other incidents out.
    private const long CrashIncidentGapMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>A server tells.</summary>
    public static Transition Report(FleetData fleet, ReportVitals vitals, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is not { } node ? Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.")
        : vitals.Processor > Whole || vitals.Memory > Whole || vitals.Responses.DistinctBy(response => response.Node).Count() != vitals.Responses.Count
            || vitals.Responses.Any(response => response.Milliseconds > MostMilliseconds || !fleet.Nodes.ContainsKey(response.Node))
                ? Transition.Refused(fleet, "The reported host metrics are out of range.")
        : Transition.Accepted(Record(fleet, node, Sanitize(fleet, vitals), origin.TimeUnixMs));

    /// <summary>A user was tried out at a server.</summary>
    public static Transition Note(FleetData fleet, NoteSpeed speed, CommandOrigin origin) => fleet.Nodes.ContainsKey(speed.Node)
        ? Transition.Accepted(fleet with { Speeds = fleet.Speeds.SetItem(speed.Node, SpeedTest.From(speed, origin.TimeUnixMs)) })
        : Transition.Refused(fleet, $"The fleet has no server {FleetRules.ToText(speed.Node)}.");

    private static FleetData Record(FleetData fleet, FleetNode node, ReportVitals vitals, long nowUnixMs)
    {
        bool isNewCrash = vitals.Crash.Length > 0
            && vitals.CrashedUnixMs != fleet.Vitals.GetValueOrDefault(node.Name)?.CrashedUnixMs
            && !fleet.Incidents.Exists(one => one.Kind == IncidentKind.ProgramRestarted && one.Node == node.Name
                && Math.Abs(nowUnixMs - one.TimeUnixMs) < CrashIncidentGapMs);
        fleet = fleet with { Vitals = fleet.Vitals.SetItem(node.Name, ServerVitals.From(vitals, nowUnixMs)) };
        return isNewCrash ? fleet.WithIncident(IncidentKind.ProgramRestarted, nowUnixMs, node.Name, node.Address, vitals.Crash) : fleet;
    }

    // Invalid entries are dropped, not refused: older versions accept the report whatever the field holds.
    private static ReportVitals Sanitize(FleetData fleet, ReportVitals vitals)
    {
        ReportVitals kept = vitals.Clone();
        kept.Degraded.Clear();
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ScaleDown))
        {
            kept.Degraded.AddRange(vitals.Degraded.Where(IsValid).DistinctBy(controller => controller.Name).Take(MaxControllers));
        }

        (kept.EngineExit, kept.EngineNextStart, kept.Crash, kept.CrashedUnixMs) = FleetVersion.IsActive(fleet, 7)
            ? (FleetRules.ToText(kept.EngineExit), FleetRules.ToText(kept.EngineNextStart),
                FleetRules.ToText(kept.Crash), kept.CrashedUnixMs)
            : ("", "", "", 0);
        return kept;
    }

    private static bool IsValid(DegradedController controller) => controller.Name.Length is > 0 and <= MaxControllerNameLength
        && controller.Name.All(char.IsAsciiLetterOrDigit) && FleetRules.IsTime(controller.SinceUnixMs);
}
