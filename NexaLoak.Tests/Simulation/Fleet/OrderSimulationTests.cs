using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Tests.Orchestrator.Subscriptions.Quality;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Three voters, of which the last is far, and an exit node that is throttled for a while.</summary>
[Slow]
internal sealed class OrderSimulationTests
{
    [Test]
    public void Subscriptions_and_the_status_follow_a_throttle_across_an_election()
    {
        List<string> seen = [];
        var scenario = new FleetScenario(Seed: 1, Days: 1, Servers: 4) { HasCloud = false, HasFarServers = true };

        FleetResult result = FleetRun.Run(scenario, world =>
        {
            void At(int minute, Action action) => world.After(TimeSpan.FromHours(7) + TimeSpan.FromMinutes(minute), action);
            void Look() => seen.Add(Describe(world));

            // Each event keeps the steps short.
            Enumerable.Range(0, 60).ToList().ForEach(minute => At(minute, () => { }));
            At(5, Look);
            At(6, () => world.Servers[3].Clients.Throttle = 32);
            At(30, Look);
            At(31, () => world.Log.Depose(world.Servers.First(server => server != world.Log.Leader)));
            At(33, Look);
            At(34, () => world.Servers[3].Clients.Throttle = null);
            At(60, Look);
        });

        const string Throttled = $"own4 is last; own4 is slow for users in {RatedFleet.Network}";
        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(seen, Is.EqualTo(["own3 is last", Throttled, Throttled, "own3 is last"]));
    }

    // The last server of all users' links, and the status's findings about slow servers.
    private static string Describe(World world)
    {
        NodeProcess leader = world.Log.Leader!.Process!;
        IEnumerable<string> last = world
            .Fleet.Users.Users.Values.Where(user => user.IsServed(world.UnixMs))
            .Select(user =>
            {
                var query = new SubscriptionQuery(user.SubscriptionToken) { Form = "links", Network = RatedFleet.Network };
                Task<Subscription?> request = leader.Get<ISubscriptions>().FindAsync(query, CancellationToken.None);
                request.Finish();
                string links = Encoding.UTF8.GetString(Convert.FromBase64String(request.Result!.Body));
                Server server = world.Servers.MaxBy(one => links.IndexOf($"@{one.InstalledAddress}:", StringComparison.Ordinal))!;
                return $"{server.Name} is last";
            });
        IEnumerable<string> findings = leader.Get<StatusReader>().Summarize().Problems.Select(problem => problem.Headline);
        return string.Join("; ", last.Distinct().Concat(findings.Where(text => text.Contains("slow", StringComparison.Ordinal))));
    }
}
