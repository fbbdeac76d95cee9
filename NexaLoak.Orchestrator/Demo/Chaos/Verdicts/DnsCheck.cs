using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>A server leaves DNS only for a cause. <see cref="DeletionCheck"/> judges the servers that are deleted.</summary>
internal static class DnsCheck
{
    private const double MaxReactionSeconds = 60;

    // A rollout drains one server after another.
    private const double MaxRolloutSeconds = 300;

    // The operator drains the server, or it still loads pages while it cannot be probed or apply changes.
    private static readonly string[] Causes =
    [
        Faults.Drain,
        Faults.Restart,
        Faults.Remove,
        Faults.Partition,
        Faults.CutOutbound,
        Faults.CutInbound,
        Faults.PauseNode,
        Faults.FullDisk,
    ];

    /// <summary>A cause is a failed page, a rollout, or one of the listed faults.</summary>
    public static ChaosVerdict Judge(ChaosHistory history)
    {
        List<DnsSample> answers = Timeline.Sorted(history.Dns);
        (string Server, double At)[] removals =
        [
            .. from server in history.Probes.GroupBy(probe => probe.Server)
            where !history.Deletions.Any(deletion => deletion.Server == server.Key)
            let endpoints = server.Select(probe => probe.Endpoint).ToHashSet()
            from pair in answers.Zip(answers.Skip(1))
            where endpoints.Overlaps(pair.First.Endpoints) && !endpoints.Overlaps(pair.Second.Endpoints)
            select (server.Key, pair.Second.At),
        ];
        return new ChaosVerdict(
            "working-server-stays-in-dns",
            Plural.Of(removals.Length, "removal"),
            [
                .. from removal in removals
                where !HasCause(history, removal.Server, removal.At)
                select $"{removal.Server} left DNS at second {(int)removal.At} while it served",
            ]
        );
    }

    private static bool HasCause(ChaosHistory history, string server, double at)
    {
        double since = Timeline.Before(at, MaxReactionSeconds, history.Faults.Where(one => one.Kind is Faults.DnsApi or Faults.LoseQuorum));
        return history.Probes.Any(probe => probe.Server == server && !probe.IsLoaded && probe.At >= since && probe.At <= at)
            || history.Faults.Any(fault =>
                fault.Kind is Faults.Rollout or Faults.BadConfig
                    ? fault.Period.Touches(since - MaxRolloutSeconds, at)
                    : fault.Server == server && Causes.Contains(fault.Kind) && fault.Period.Touches(since, at)
            );
    }
}
