using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>No node shows "healthy" for more than 60 s while that is wrong.</summary>
internal static class HealthCheck
{
    private const double MaxSeconds = 60;

    /// <summary>A healthy server must load pages for some users. In a healthy fleet, so must every address in DNS.</summary>
    public static ChaosVerdict Judge(ChaosHistory history)
    {
        double longest = 0;
        string worst = "none was wrong";
        List<string> violations = [];
        IGrouping<string, HealthClaim>[] nodes = [.. history.Claims.GroupBy(claim => claim.Node)];
        foreach (IGrouping<string, PageProbe> server in history.Probes.GroupBy(probe => probe.Server))
        {
            List<Period> outages = Timeline.Outages(server);
            Compare(outages, claim => claim.HealthyServers.Contains(server.Key), server.Key, "it");
        }

        foreach (IGrouping<string, PageProbe> endpoint in history.Probes.GroupBy(probe => probe.Endpoint))
        {
            List<Period> published = Timeline.While(history.Dns, answer => answer.Endpoints.Contains(endpoint.Key));
            List<Period> dead = Timeline.Intersect(Timeline.Outages(endpoint), published);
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
}
