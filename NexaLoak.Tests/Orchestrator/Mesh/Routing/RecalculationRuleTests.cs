using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh.Routing;

[Parallelizable(ParallelScope.All)]
public sealed class RecalculationRuleTests
{
    private const long Ms = 1_000;
    private const long None = ShortestWays.Unreachable;
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(1);

    // EtherGuard's own example configuration.
    private static readonly RecalculationRule Rule = new(50 * Ms, 1_100, TimeSpan.FromSeconds(5));

    [TestCase(37, 39, false)]
    [TestCase(100, 170, true)]
    [TestCase(170, 100, true)]
    [TestCase(300, 370, false)]
    public void Tolerates_more_on_slower_links(int used, int current, bool due) => Assert.That(Rule.IsDue(used * Ms, current * Ms, Later), Is.EqualTo(due));

    [Test]
    public void A_link_that_slows_down_little_by_little_counts_in_the_end()
    {
        int[] measured = [37, 37, 41, 43, 50, 57, 66, 74, 83, 91, 100];
        Assert.Multiple(() =>
        {
            Assert.That(measured.Zip(measured.Skip(1)).Any(pair => Rule.IsDue(pair.First * Ms, pair.Second * Ms, Later)), Is.False, "no single step does");
            Assert.That(measured.Any(latency => Rule.IsDue(measured[0] * Ms, latency * Ms, Later)), Is.True);
        });
    }

    [Test]
    public void Latencies_wait_for_the_cool_down_and_links_that_come_or_go_do_not() => Assert.Multiple(() =>
    {
        Assert.That(Rule.IsDue(100 * Ms, 900 * Ms, TimeSpan.FromSeconds(4)), Is.False);
        Assert.That(Rule.IsDue(100 * Ms, 900 * Ms, TimeSpan.FromSeconds(5)), Is.True);
        Assert.That(Rule.IsDue(100 * Ms, None, TimeSpan.Zero), Is.True);
        Assert.That(Rule.IsDue(None, 100 * Ms, TimeSpan.Zero), Is.True);
        Assert.That(Rule.IsDue(None, None, Later), Is.False);
    });

    [Test]
    public void Without_a_tolerance_every_change_counts() => Assert.Multiple(() =>
    {
        var exact = new RecalculationRule(0, 0, TimeSpan.Zero);
        Assert.That(exact.IsDue(37, 38, TimeSpan.Zero), Is.True);
        Assert.That(exact.IsDue(37, 37, Later), Is.False);
    });
}
