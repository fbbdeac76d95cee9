using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>Users stay served with the links that they hold. Nothing excuses a violation, because faults always spare one voter.</summary>
internal static class AccessCheck
{
    private const double MaxOutageSeconds = 15;
    private const double MaxWaitSeconds = 60;
    private const double MaxWaitingShare = 0.25;

    /// <summary>Limits an outage of all servers, each wait of a client, and the sum of its waits in a run of this length.</summary>
    public static ChaosVerdict Judge(ChaosHistory history, double seconds)
    {
        Period outage = Timeline.Longest(history.Probes.GroupBy(probe => probe.Network).SelectMany(Timeline.Outages));
        List<string> violations = [];
        if (outage.Seconds > MaxOutageSeconds)
        {
            violations.Add($"no server loaded a page for {Timeline.Describe(outage, history)}");
        }

        foreach (ClientHistory client in history.Clients)
        {
            List<Period> waits = Availability.WaitsOf(client);
            if (Timeline.Longest(waits) is { Seconds: > MaxWaitSeconds } wait)
            {
                violations.Add($"{client.Name} loaded no page with its links for {Timeline.Describe(wait, history)}");
            }
            else if (Timeline.Total(waits) > MaxWaitSeconds + (MaxWaitingShare * seconds))
            {
                violations.Add($"{client.Name} waited for {(int)Timeline.Total(waits)} s in all");
            }
        }

        return new ChaosVerdict("users-keep-access", $"the whole fleet was down for {(int)outage.Seconds} s at most", violations);
    }
}
