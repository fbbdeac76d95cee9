using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Clock;

/// <summary>Commands about wrong clocks.</summary>
internal static class ClockCommands
{
    /// <summary>A stored time that is further ahead than this cannot be explained by the tolerance between voters.</summary>
    public const long FutureMarginMs = 60_000;

    /// <summary>A server reports the skew of its system clock.</summary>
    public static Transition Report(FleetData fleet, ReportClock report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        if (!FleetRules.IsTime(report.SkewMs) && !FleetRules.IsTime(-report.SkewMs))
        {
            return Transition.Invalid(fleet, "The clock skew is out of range.");
        }

        var skew = new ClockSkew(report.SkewMs, fleet.ClockSkews.GetValueOrDefault(node.Name)?.SinceUnixMs ?? origin.TimeUnixMs);
        return Transition.Accepted(
            fleet with
            {
                ClockSkews = skew.SkewMs == 0 ? fleet.ClockSkews.Remove(node.Name) : fleet.ClockSkews.SetItem(node.Name, skew),
            }
        );
    }

    /// <summary>
    /// Corrects the times that would keep a user out or hold ban detection back; returns the same instance if there are none. It changes
    /// no count, so it loses nothing if <paramref name="nowUnixMs"/> is the wrong time.
    /// </summary>
    public static FleetData Correct(FleetData fleet, long nowUnixMs) => Quota.Review(BanTimes.Correct(fleet, nowUnixMs), nowUnixMs);
}
