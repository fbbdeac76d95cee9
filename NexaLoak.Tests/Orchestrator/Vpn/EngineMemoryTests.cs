using NexaLoak.Orchestrator.Features.Vpn.Running;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The engine's soft memory limit.</summary>
[Parallelizable]
public sealed class EngineMemoryTests
{
    [TestCase(200, "110MiB")]
    [TestCase(420, "231MiB")]
    [TestCase(880, "680MiB")]
    [TestCase(60_000, "59800MiB")]
    public void It_leaves_a_reserve_but_gets_over_half_of_a_small_server(long usableMiB, string expected) =>
        Assert.That(EngineMemory.LimitFor(usableMiB << 20), Is.EqualTo(expected));

    [TestCase("200MiB", "200MiB")]
    [TestCase("200MB", "200MiB")]
    [TestCase("200 m", "200MiB")]
    [TestCase("1.5G", "1536MiB")]
    [TestCase("209715200", "200MiB")]
    [TestCase("OFF", "off")]
    [TestCase("0", "off")]
    public void The_operator_may_type_any_amount(string typed, string expected) =>
        Assert.That(EngineMemory.Parse(typed), Is.EqualTo(expected));

    [Test]
    public void Anything_else_is_no_limit([Values("", "200", "50%", "-1MB", "2OOMB")] string typed) =>
        Assert.That(EngineMemory.Parse(typed), Is.Null);

    [Test]
    public void It_joins_the_other_variables()
    {
        Dictionary<string, string> variables = EngineMemory.Limit(new() { ["OTHER"] = "kept" });

        Assert.That(variables["OTHER"], Is.EqualTo("kept"));
        Assert.That(variables["GOMEMLIMIT"], Does.Match("^[1-9][0-9]{2,}MiB$"));
    }
}
