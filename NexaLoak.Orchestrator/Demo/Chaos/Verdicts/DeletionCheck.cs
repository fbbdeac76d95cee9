using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>The fleet deletes no healthy server, unless the operator asked for that.</summary>
internal static class DeletionCheck
{
    // A deletion that was decided before a server recovered may arrive this much later.
    private const double HealthySeconds = 30;

    // The run's cloud config replaces a server after one minute.
    private const double ReplaceAfterSeconds = 60;

    /// <summary>A server is healthy if DNS ever had it, and it has served and been in contact with the fleet for 30 s.</summary>
    public static ChaosVerdict Judge(ChaosHistory history) =>
        new(
            "no-healthy-server-deleted",
            $"{Plural.Of(history.Deletions.Count, "deletion")}, "
                + $"{history.Deletions.Count(deletion => deletion.WasRequested)} of them requested",
            [
                .. history
                    .Deletions.Where(deletion => !deletion.WasRequested && WasHealthy(history, deletion))
                    .Select(deletion =>
                        FormattableString.Invariant($"{deletion.Server} was deleted at second {deletion.At:0} while it served")
                    ),
            ]
        );

    private static bool WasHealthy(ChaosHistory history, Deletion deletion)
    {
        double since = deletion.At - HealthySeconds;
        PageProbe[] loaded = [.. history.Probes.Where(probe => probe.Server == deletion.Server && probe.IsLoaded)];
        HashSet<string> endpoints = [.. loaded.Select(probe => probe.Endpoint)];
        return history.Dns.Any(answer => answer.At < deletion.At && answer.Endpoints.Any(endpoints.Contains))
            && Timeline.While(loaded, _ => true).Exists(served => served.From <= since && served.To >= deletion.At - 10)
            && !history.Faults.Any(fault =>
                fault.Server == deletion.Server && fault.Period.Touches(since, deletion.At) && JustifiesReplacement(fault, deletion)
            );
    }

    // A server without contact still loads pages, but no longer applies changes to the users.
    private static bool JustifiesReplacement(FaultPeriod fault, Deletion deletion) =>
        fault.Kind is Faults.Partition or Faults.CutOutbound
        && Math.Min(fault.Period.To, deletion.At) - fault.Period.From >= ReplaceAfterSeconds;
}
