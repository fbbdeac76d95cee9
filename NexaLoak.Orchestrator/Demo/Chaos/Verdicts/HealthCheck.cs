using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>No node shows "healthy" for more than 60 s while that is wrong.</summary>
internal static class HealthCheck
{
    private const double MaxSeconds = 60;
    private const int PagesToRecover = 3;

    /// <summary>A healthy server must load pages in each network. In a healthy fleet, so must every address in DNS.</summary>
    public static ChaosVerdict Judge(ChaosHistory history)
    {
        double longest = 0;
        string worst = "none was wrong";
        List<string> violations = [];
        IGrouping<string, HealthClaim>[] nodes = [.. history.Claims.GroupBy(claim => claim.Node)];
        foreach (IGrouping<string, PageProbe> server in history.Probes.GroupBy(probe => probe.Server))
        {
            Compare(OutagesOf(server), claim => claim.HealthyServers.Contains(server.Key), server.Key, "it");
        }

        foreach (IGrouping<string, PageProbe> endpoint in history.Probes.GroupBy(probe => probe.Endpoint))
        {
            List<Period> published = Timeline.While(history.Dns, answer => answer.Endpoints.Contains(endpoint.Key));
            List<Period> dead = Timeline.Intersect(OutagesOf(endpoint), published);
            Compare(dead, claim => claim.IsFleetHealthy, "the fleet", $"{endpoint.Key} was in DNS and");
        }

        return new ChaosVerdict("no-wrong-healthy", $"{Plural.Of(history.Claims.Count, "status read")}; {worst}", violations);

        void Compare(List<Period> outages, Func<HealthClaim, bool> claims, string subject, string witness)
        {
            foreach (IGrouping<string, HealthClaim> node in nodes)
            {
                foreach (Period period in Timeline.Intersect(Timeline.While(node, claims), outages))
                {
                    string line =
                        $"{node.Key} showed {subject} as healthy while {witness} loaded no page, for {Timeline.Describe(period, history)}";
                    if (period.Seconds > longest)
                    {
                        (longest, worst) = (period.Seconds, $"at worst, {line}");
                    }

                    if (period.Seconds > MaxSeconds)
                    {
                        violations.Add(line);
                    }
                }
            }
        }
    }

    // One or two pages do not end an outage, and neither do those in another network.
    private static List<Period> OutagesOf(IEnumerable<PageProbe> probes)
    {
        List<Period> outages = [];
        foreach (IGrouping<string, PageProbe> network in probes.GroupBy(probe => probe.Network))
        {
            // A server behind NAT has several endpoints, which are probed in the same round.
            IEnumerable<PageProbe> rounds = network
                .GroupBy(probe => (int)(probe.At / ChaosHistory.ProbeSeconds))
                .Select(round => round.MaxBy(probe => probe.IsLoaded)!);
            int first = outages.Count;
            foreach (Period outage in Timeline.Outages(rounds))
            {
                if (outages.Count > first && outage.From - outages[^1].To < (PagesToRecover + 0.5) * ChaosHistory.ProbeSeconds)
                {
                    outages[^1] = outages[^1] with { To = outage.To };
                }
                else
                {
                    outages.Add(outage);
                }
            }
        }

        return outages;
    }
}
