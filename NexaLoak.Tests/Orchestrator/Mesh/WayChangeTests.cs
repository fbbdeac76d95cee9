using NexaLoak.Orchestrator.Fleet.Mesh;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>How a fleet gets from some ways to others while its servers follow one by one.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class WayChangeTests
{
    [Test]
    public void Two_servers_that_are_to_go_by_each_other_take_a_step_in_between()
    {
        Detour[] now = [new(2, 3, 1)], wanted = [new(1, 3, 2)];
        Assert.That(WayChange.Next(now, wanted, (_, _) => true), Is.Empty);
        Assert.That(WayChange.Next([], wanted, (_, _) => true), Is.EqualTo(wanted));
    }

    [Test]
    public void A_harmless_change_is_made_at_once() =>
        Assert.That(WayChange.Next([new(1, 3, 2), new(4, 3, 2)], [new(1, 3, 4)], (_, _) => true), Is.EqualTo([new Detour(1, 3, 4)]));

    /// <summary>Random networks change at random; at each step some servers have followed, and others have not.</summary>
    [Test]
    public void No_mixture_of_two_steps_leads_in_circles_where_all_reach_each_other()
    {
        const int Servers = 7;
        var random = new Random(4);
        IReadOnlyList<Detour> now = [];
        for (int round = 0; round < 2_000; round++)
        {
            IReadOnlyList<Detour> wanted = Wanted(random, Servers);
            for (int step = 0; !now.ToHashSet().SetEquals(wanted); step++)
            {
                Assert.That(step, Is.LessThan(2), "one step in between is enough");
                IReadOnlyList<Detour> next = WayChange.Next(now, wanted, (_, _) => true);
                AssertNoCircles([.. Enumerable.Range(1, Servers).SelectMany(server => (random.Next(2) == 0 ? now : next).Where(detour => detour.From == (ulong)server))], Servers);
                now = next;
            }
        }
    }

    // As the leader finds them: the best ones for latencies drawn at random.
    private static IReadOnlyList<Detour> Wanted(Random random, int servers)
    {
        long[,] costs = new long[servers, servers];
        for (int one = 0; one < servers; one++)
        {
            for (int other = 0; other < one; other++)
            {
                costs[one, other] = costs[other, one] = random.Next(1, 100);
            }
        }

        var ways = NexaLoak.Orchestrator.Fleet.Mesh.Routing.ShortestWays.Find(costs);
        return
        [
            .. from one in Enumerable.Range(0, servers)
               from other in Enumerable.Range(0, servers)
               let next = ways.NextHop(one, other)
               where next != other
               select new Detour((ulong)one + 1, (ulong)other + 1, (ulong)next + 1),
        ];
    }

    private static void AssertNoCircles(Detour[] mixture, int servers)
    {
        foreach (Detour start in mixture)
        {
            ulong at = start.From;
            for (int hop = 0; at != start.To; hop++)
            {
                Assert.That(hop, Is.LessThan(servers), $"from {start.From} to {start.To}");
                at = mixture.FirstOrDefault(detour => detour.From == at && detour.To == start.To)?.Via ?? start.To;
            }
        }
    }
}
