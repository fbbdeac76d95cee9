using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>
/// Bounds what one server can report: a token bucket that fills at line rate. It holds one hour's worth while the server is up to date, and
/// keeps filling while the server is cut off.
/// </summary>
internal static class TrafficBudget
{
    /// <summary>The line rate, for both directions together.</summary>
    public const int GigabitsPerSecond = 10;

    private const long BytesPerMs = GigabitsPerSecond * 125_000L;

    // Reports name hours, so one that is up to date may still be followed by an hour's backlog.
    private const long BurstMs = TimeSpan.MillisecondsPerHour;

    /// <summary>The server's <see cref="ServerTraffic.BudgetFromUnixMs"/> after a report; <c>null</c> if that exceeds the budget.</summary>
    public static long? Spend(FleetNode node, ServerTraffic server, ReportTraffic report, long nowUnixMs)
    {
        long last = server.SeenUnixMs != 0 ? server.SeenUnixMs : node.RegisteredUnixMs;
        long from = server.BudgetFromUnixMs != 0 ? server.BudgetFromUnixMs : last - BurstMs;
        if (last > nowUnixMs + ClockCommands.FutureMarginMs)
        {
            from = Math.Min(from, nowUnixMs - BurstMs);
        }

        double costMs = Math.Ceiling(Bytes(report) / BytesPerMs);
        if (costMs > nowUnixMs + ClockCommands.FutureMarginMs - from)
        {
            return null;
        }

        bool isUpToDate =
            report.Parts.Sum(part => part.Users.Count) < TrafficCommands.MostUsers
            && report.Parts.Any(part => part.Hour >= nowUnixMs / TimeSpan.MillisecondsPerHour);
        return Math.Max(from + (long)costMs, isUpToDate ? nowUnixMs - BurstMs : long.MinValue);
    }

    // In floating point, since the sum of a false report may overflow. IEEE 754 gives every replica the same result.
    private static double Bytes(ReportTraffic report)
    {
        (double server, double users) = (0, 0);
        foreach (TrafficPart part in report.Parts)
        {
            server += (double)part.Up + part.Down;
            for (int i = 0; i < part.Users.Count; i++)
            {
                users += (double)part.UsersUp[i] + part.UsersDown[i];
            }
        }

        return Math.Max(server, users);
    }
}
