using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh.Routing;

[Parallelizable(ParallelScope.All)]
public sealed class ShortestWaysTests
{
    private const long None = ShortestWays.Unreachable;
    private const int Seeds = 2_000;

    [Test]
    public void Goes_through_another_member_where_that_is_cheaper()
    {
        ShortestWays ways = ShortestWays.Find(new long[,] { { 0, 1, 4 }, { 1, 0, 2 }, { 4, 2, 0 } });
        Assert.Multiple(() =>
        {
            Assert.That(ways.Distance(0, 2), Is.EqualTo(3));
            Assert.That(ways.NextHop(0, 2), Is.EqualTo(1));
            Assert.That(ways.Way(0, 2), Is.EqualTo(new[] { 0, 1, 2 }));
            Assert.That(ways.Way(1, 1), Is.EqualTo(new[] { 1 }));
        });
    }

    [Test]
    public void A_direct_link_wins_a_tie_and_then_the_smaller_index()
    {
        ShortestWays ways = ShortestWays.Find(new[,] { { 0, 1, 1, 2, None }, { 1, 0, None, 1, 1 }, { 1, None, 0, 1, 1 }, { 2, 1, 1, 0, 1 }, { None, 1, 1, 1, 0 } });
        Assert.Multiple(() =>
        {
            Assert.That(ways.Way(0, 3), Is.EqualTo(new[] { 0, 3 }));
            Assert.That(ways.Way(0, 4), Is.EqualTo(new[] { 0, 1, 4 }));
        });
    }

    [Test]
    public void Says_where_no_way_leads()
    {
        ShortestWays ways = ShortestWays.Find(new[,] { { 0, 1, None }, { 1, 0, None }, { None, None, 0 } });
        Assert.Multiple(() =>
        {
            Assert.That(ways.Distance(0, 2), Is.EqualTo(None));
            Assert.That(ways.NextHop(0, 2), Is.EqualTo(ShortestWays.Nowhere));
            Assert.That(ways.Way(0, 2), Is.Empty);
        });
    }

    [Test]
    public void Counts_less_than_nothing_as_nothing()
    {
        ShortestWays ways = ShortestWays.Find(new long[,] { { 0, -5, 3 }, { -5, 0, 2 }, { 3, 2, -1 } });
        Assert.Multiple(() =>
        {
            Assert.That(ways.Distance(0, 1), Is.Zero);
            Assert.That(ways.Distance(0, 2), Is.EqualTo(2));
            Assert.That(ways.Distance(2, 2), Is.Zero);
        });
    }

    [Test]
    public void Adds_the_largest_costs_without_an_overflow()
    {
        ShortestWays ways = ShortestWays.Find(new[,] { { 0, None - 1, long.MaxValue }, { None - 1, 0, None - 1 }, { long.MaxValue, None - 1, 0 } });
        Assert.That(ways.Way(0, 2), Is.Empty);
    }

    [Test]
    public void Wants_a_square() => Assert.That(() => ShortestWays.Find(new long[2, 3]), Throws.ArgumentException.With.Message.Contains("2 rows"));

    [Test]
    public void Finds_what_Dijkstra_finds_and_walking_the_hops_costs_exactly_that() => Assert.Multiple(() =>
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            long[,] costs = RandomLinks.Directed(seed);
            ShortestWays ways = ShortestWays.Find(costs);
            for (int from = 0; from < ways.Count; from++)
            {
                long[] expected = Dijkstra(costs, from);
                for (int to = 0; to < ways.Count; to++)
                {
                    Assert.That(ways.Distance(from, to), Is.EqualTo(expected[to]), $"seed {seed}, {from} to {to}");
                    Assert.That(Walk(costs, ways, from, to), Is.EqualTo(expected[to]), $"seed {seed}, walking from {from} to {to}");
                }
            }
        }
    });

    [Test]
    public void The_way_back_is_the_way_there_reversed() => Assert.Multiple(() =>
    {
        int detours = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            ShortestWays ways = ShortestWays.Find(RandomLinks.Weighted(seed));
            for (int from = 0; from < ways.Count; from++)
            {
                for (int to = 0; to < from; to++)
                {
                    Assert.That(ways.Way(to, from), Is.EqualTo(ways.Way(from, to).Reverse()), $"seed {seed}, {from} and {to}");
                    detours += ways.Way(from, to).Count > 3 ? 1 : 0;
                }
            }
        }

        Assert.That(detours, Is.GreaterThan(Seeds), "otherwise this says little");
    });

    // What the next hops lead to within as many steps as there are members: more would be a loop.
    private static long Walk(long[,] costs, ShortestWays ways, int from, int to)
    {
        long sum = 0;
        int at = from;
        for (int steps = 0; at != to; steps++)
        {
            int next = ways.NextHop(at, to);
            if (next == ShortestWays.Nowhere)
            {
                return None;
            }

            Assert.That(steps, Is.LessThan(ways.Count), $"a loop between {from} and {to}");
            sum += costs[at, next];
            at = next;
        }

        return sum;
    }

    private static long[] Dijkstra(long[,] costs, int from)
    {
        int count = costs.GetLength(0);
        long[] distances = [.. Enumerable.Range(0, count).Select(to => to == from ? 0 : None)];
        HashSet<int> open = [.. Enumerable.Range(0, count)];
        while (open.Count > 0)
        {
            int nearest = open.MinBy(member => distances[member]);
            open.Remove(nearest);
            foreach (int to in open.Where(to => costs[nearest, to] != None && distances[nearest] != None))
            {
                distances[to] = Math.Min(distances[to], distances[nearest] + costs[nearest, to]);
            }
        }

        return distances;
    }
}
