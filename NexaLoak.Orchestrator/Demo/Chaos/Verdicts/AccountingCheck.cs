using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>Compares the fleet's books with the provider's bill, and with the bytes that passed.</summary>
internal static class AccountingCheck
{
    /// <summary>A server reads its counters every 5 s, and reports them every 30 s.</summary>
    public const int ReportSeconds = 40;

    private const int MaxHeaderBytes = 300;

    // The documented loss is 5 s of traffic. A probe may have begun some seconds before it was counted.
    private const double UnsavedSeconds = 10;

    /// <summary>The provider bills exactly the servers that the fleet knows, and never billed more than the limit.</summary>
    public static ChaosVerdict JudgeBill(FinalState final)
    {
        List<string> violations = [];
        if (final.BilledServers != final.ManagedServers)
        {
            violations.Add($"the provider bills {Plural.Of(final.BilledServers, "server")}, and the fleet knows {final.ManagedServers}");
        }

        // A replacement starts before the old server is deleted, also at the limit.
        if (final.PeakServers > final.MaxServers + 1)
        {
            violations.Add(
                $"the provider billed {Plural.Of(final.PeakServers, "server")} at once, and the limit is {final.MaxServers} plus one"
            );
        }

        return new ChaosVerdict(
            "bill-matches",
            $"{Plural.Of(final.BilledServers, "server")} at the end, {final.PeakServers} at most",
            violations
        );
    }

    /// <summary>The fleet counted every loaded page, except for the documented losses, and no more than was requested.</summary>
    public static ChaosVerdict JudgeTraffic(ChaosHistory history, FinalState final)
    {
        long passed = (long)history.Probes.Count(probe => probe.IsLoaded) * ChaosHistory.PageBytes;
        long min = MinBytes(history);
        long max = (long)history.Probes.Count * (ChaosHistory.PageBytes + MaxHeaderBytes);
        return new ChaosVerdict(
            "bytes-counted",
            $"{final.CountedBytes} bytes counted, {passed} in complete pages",
            final.CountedBytes < min ? [$"the fleet counted {final.CountedBytes} bytes, and at least {min} must be counted"]
                : final.CountedBytes > max ? [$"the fleet counted {final.CountedBytes} bytes, and at most {max} were requested"]
                : []
        );
    }

    /// <summary>The bytes that the fleet must count for the probes.</summary>
    public static long MinBytes(ChaosHistory history)
    {
        FaultPeriod[] kills = [.. history.Faults.Where(fault => fault.Kind is Faults.Kill or Faults.LoseQuorum or Faults.HangEngine)];

        // A server that leaves the fleet takes its unsent reports with it. A fault may have held them back.
        Dictionary<string, double> lostFrom = history
            .Probes.Where(probe => probe.IsLoaded)
            .GroupBy(probe => probe.Server)
            .Where(server =>
                history.Deletions.Any(deletion => deletion.Server == server.Key)
                || history.Faults.Any(fault => fault.Server == server.Key && fault.Kind is Faults.Destroy or Faults.Remove)
            )
            .ToDictionary(
                server => server.Key,
                server =>
                    Timeline.Before(
                        server.Max(probe => probe.At),
                        ReportSeconds,
                        history.Faults.Where(fault => fault.Server == server.Key || fault.Kind == Faults.LoseQuorum)
                    )
            );
        return ChaosHistory.PageBytes
            * (long)
                history.Probes.Count(probe =>
                    probe.IsLoaded
                    && probe.At < lostFrom.GetValueOrDefault(probe.Server, double.MaxValue)
                    && !Array.Exists(kills, kill =>
                        kill.Server == probe.Server && probe.At >= kill.Period.From - UnsavedSeconds && probe.At <= kill.Period.From + 1
                    )
                );
    }
}
