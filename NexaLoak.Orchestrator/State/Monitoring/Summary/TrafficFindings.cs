using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the servers that have reported more traffic than they can have carried.</summary>
internal static class TrafficFindings
{
    private const long ShownMs = TimeSpan.MillisecondsPerHour;

    /// <summary>One finding for each, for an hour after its last such report.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        from server in fleet.Traffic.Servers
        where server.Value.RejectedUnixMs != 0 && Math.Abs(nowUnixMs - server.Value.RejectedUnixMs) < ShownMs
        select new Verdict(
            VerdictLevel.NeedsYou,
            $"{server.Key} reported more traffic than {TrafficBudget.GigabitsPerSecond} Gbit/s can carry",
            server.Value.RejectedUnixMs,
            "That report was not counted.",
            $"If {server.Key} may be compromised, run 'nexaloak remove {server.Key} --seized', which also undoes its earlier reports."
        );
}
