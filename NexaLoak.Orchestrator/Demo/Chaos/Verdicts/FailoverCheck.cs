using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>No client waits more than 15 s while a server in its profile serves.</summary>
internal static class FailoverCheck
{
    private const double MaxSeconds = 15;
    private const double SingBoxTimeoutSeconds = 15;

    // One timeout may come from load alone.
    private const int MinHangs = 3;

    /// <summary>A wait counts for as long as one endpoint of the profile loaded every probe from the client's network.</summary>
    public static ChaosVerdict Judge(ChaosHistory history)
    {
        List<Period> counted = [];
        List<string> violations = [];
        List<string> known = [];
        foreach (ClientHistory client in history.Clients)
        {
            Dictionary<string, List<Period>> serving = history
                .Probes.Where(probe => probe.Network == client.Network)
                .GroupBy(probe => probe.Endpoint)
                .ToDictionary(endpoint => endpoint.Key, endpoint => Timeline.While(endpoint, probe => probe.IsLoaded));
            if (!client.Pages.Any(page => page.IsLoaded))
            {
                violations.Add($"{client.Name} loaded no page at all");
            }

            foreach (Period wait in Availability.WaitsOf(client))
            {
                IReadOnlyList<string> profile = client.Pages.First(page => page.Ended >= wait.From).Profile;
                Period needless = Timeline.Longest(
                    Timeline.Intersect(profile.SelectMany(endpoint => serving.GetValueOrDefault(endpoint, [])), [wait])
                );
                string line = $"{client.Name} waited for {Timeline.Describe(needless, history)}";
                if (needless.Seconds > MaxSeconds && FindKnownLimit(history, client, profile, needless) is { } limit)
                {
                    known.Add($"{line}: {limit}");
                    continue;
                }

                counted.Add(needless);
                if (needless.Seconds > MaxSeconds)
                {
                    violations.Add($"{line}, while a server in its profile served");
                }
            }
        }

        string measured =
            Plural.Of(counted.Count, "wait")
            + FormattableString.Invariant(
                $" over 2 s, {Timeline.Longest(counted).Seconds:0.0} s at most while a server in the profile served"
            );
        return new ChaosVerdict("failover-within-15s", measured, violations) { KnownLimits = known };
    }

    // Each limit excuses only the seconds that it explains.
    private static string? FindKnownLimit(ChaosHistory history, ClientHistory client, IReadOnlyList<string> profile, Period wait)
    {
        double stalled = Math.Min(ChaosSchedule.ShortSeconds, SecondsOnStalledServer(history, client, wait));
        string dpi = FormattableString.Invariant($"for {stalled:0} s it kept a server whose DPI stall its probes do not detect");
        if (wait.Seconds - stalled <= MaxSeconds)
        {
            return dpi;
        }

        // sing-box selects a server only when all probes of a round have ended, so any member that hangs delays it.
        if (client.App != ClientHistory.SingBox || FindHang(history, profile, wait) is not [var first, ..] hangs)
        {
            return null;
        }

        string hang = $"{first.Endpoint} accepted connections and hung, and the probe timeout of sing-box is fixed";
        return wait.Seconds - stalled - Math.Min(SingBoxTimeoutSeconds, hangs.Length * ChaosHistory.ProbeSeconds) > MaxSeconds ? null
            : stalled > 0 ? $"{dpi}; {hang}"
            : hang;
    }

    private static double SecondsOnStalledServer(ChaosHistory history, ClientHistory client, Period wait) =>
        Timeline.Total(
            history
                .Faults.Where(fault => fault.Kind == Faults.DpiStall && client.Network == ChaosHistory.DpiNetwork)
                .SelectMany(fault =>
                    Timeline.Intersect(
                        Timeline.While(client.Routes, route =>
                            Resolve(history, route.Endpoint, wait).Any(endpoint => fault.Addresses.Contains(endpoint.Split(':')[0]))
                        ),
                        Timeline.Intersect([fault.Period], [wait])
                    )
                )
        );

    // An app does not log which of a name's addresses it uses.
    private static IEnumerable<string> Resolve(ChaosHistory history, string endpoint, Period wait) =>
        endpoint == ChaosHistory.ByName
            ? history.Dns.Where(answer => wait.Touches(answer.At, answer.At)).SelectMany(answer => answer.Endpoints)
            : [endpoint];

    // The timeouts of the member that hung for longest. Under DPI, a page also times out at a server that answers the app's probes.
    private static PageProbe[]? FindHang(ChaosHistory history, IReadOnlyList<string> profile, Period wait) =>
        history
            .Probes.Where(probe => probe.HasHung && probe.Network != ChaosHistory.DpiNetwork && wait.Touches(probe.At, probe.At))
            .GroupBy(probe => probe.Endpoint)
            .Where(endpoint => endpoint.Count() >= MinHangs && profile.Any(member => Resolve(history, member, wait).Contains(endpoint.Key)))
            .MaxBy(endpoint => endpoint.Count())
            ?.ToArray();
}
