using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh.Routing;

[Parallelizable(ParallelScope.All)]
public sealed class LinkCostsTests
{
    private const long Ms = 1_000;

    // EtherGuard's own example: A to B takes 1 ms, B to C 2 ms, A to C 4 ms.
    [TestCase(0, 3, 4, new[] { 0, 1, 2 })]
    [TestCase(10, 23, 14, new[] { 0, 2 })]
    [TestCase(10_000, 20_003, 10_004, new[] { 0, 2 })]
    public void A_detour_has_to_save_the_additional_cost(int additional, int through, int direct, int[] way)
    {
        long[,] costs = new long[3, 3];
        foreach ((int one, int other, int latency) in new[] { (0, 1, 1), (1, 2, 2), (0, 2, 4) })
        {
            costs[one, other] = costs[other, one] = LinkCosts.Weight(latency * Ms, additional * Ms);
        }

        ShortestWays ways = ShortestWays.Find(costs);
        Assert.Multiple(() =>
        {
            Assert.That(costs[0, 1] + costs[1, 2], Is.EqualTo(through * Ms));
            Assert.That(costs[0, 2], Is.EqualTo(direct * Ms));
            Assert.That(ways.Way(0, 2), Is.EqualTo(way));
            Assert.That(ways.Distance(0, 2), Is.EqualTo(Math.Min(through, direct) * Ms));
        });
    }

    [Test]
    public void A_dear_server_carries_when_nobody_else_can()
    {
        const long none = ShortestWays.Unreachable;
        long dear = LinkCosts.Weight(Ms, long.MaxValue);
        Assert.Multiple(() =>
        {
            Assert.That(dear, Is.LessThan(none));
            Assert.That(LinkCosts.Weight(none, 0), Is.EqualTo(none));
            Assert.That(ShortestWays.Find(new[,] { { 0, 10_000 * Ms, none }, { Ms, 0, Ms }, { none, 10_000 * Ms, 0 } }).Way(0, 2), Is.EqualTo(new[] { 0, 1, 2 }));
        });
    }

    [Test]
    public void Both_directions_have_the_larger_latency_and_a_link_is_down_when_one_end_says_so() => Assert.Multiple(() =>
    {
        Assert.That(LinkCosts.Symmetric(3, 5), Is.EqualTo(5));
        Assert.That(LinkCosts.Symmetric(5, 3), Is.EqualTo(5));
        Assert.That(LinkCosts.Symmetric(3, ShortestWays.Unreachable), Is.EqualTo(ShortestWays.Unreachable));
    });

    [Test]
    public void The_nearer_a_latency_given_by_hand_names_the_link_the_more_it_says()
    {
        var given = new Dictionary<(string From, string To), long> { [("*", "*")] = 1 };
        Assert.That(LinkCosts.Manual(given, "a", "b"), Is.EqualTo(1));
        given[("*", "b")] = 2;
        Assert.That(LinkCosts.Manual(given, "a", "b"), Is.EqualTo(2));
        given[("a", "*")] = 3;
        Assert.That(LinkCosts.Manual(given, "a", "b"), Is.EqualTo(3));
        given[("a", "b")] = 0;
        Assert.Multiple(() =>
        {
            Assert.That(LinkCosts.Manual(given, "a", "b"), Is.Zero);
            Assert.That(LinkCosts.Manual(given, "b", "a"), Is.Zero, "a link has one latency");
            Assert.That(LinkCosts.Manual(given, "c", "d"), Is.EqualTo(1));
            Assert.That(LinkCosts.Manual(new Dictionary<(string From, string To), long>(), "a", "b"), Is.Null);
        });
    }
}
