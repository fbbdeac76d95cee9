using NexaLoak.Orchestrator.Fleet.Mesh.Routing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh.Routing;

[Parallelizable(ParallelScope.All)]
public sealed class LatencyFilterTests
{
    private const long None = ShortestWays.Unreachable;

    [TestCase(10_000, 20_000, 0, 20_000)]
    [TestCase(10_000, 20_000, 900, 11_000)]
    [TestCase(20_000, 10_000, 900, 19_000)]
    [TestCase(10_000, 20_000, 500, 15_000)]
    [TestCase(None, 20_000, 900, 20_000, TestName = "A link that comes up does so at once")]
    [TestCase(10_000, None, 900, None, TestName = "A link that goes down does so at once")]
    public void Keeps_as_much_of_the_old_value_as_the_resistance_says(long before, long measured, int resistance, long expected) =>
        Assert.That(LatencyFilter.Next(before, measured, resistance), Is.EqualTo(expected));

    [Test]
    public void Refuses_a_resistance_that_would_let_nothing_through() => Assert.Multiple(() =>
    {
        Assert.That(() => LatencyFilter.Next(1, 2, 1_000), Throws.InstanceOf<ArgumentOutOfRangeException>());
        Assert.That(() => LatencyFilter.Next(1, 2, -1), Throws.InstanceOf<ArgumentOutOfRangeException>());
    });
}
