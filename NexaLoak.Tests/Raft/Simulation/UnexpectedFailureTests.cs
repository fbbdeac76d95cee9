using NUnit.Framework;
using Raft.Jepsen.Commands;
using Raft.Jepsen.Mutants;
using Raft.Jepsen.Simulation;

namespace NexaLoak.Tests.Simulation;

/// <summary>Nobody has to guess a seed from a stack trace.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UnexpectedFailureTests
{
    private const long OneSecond = 1_000_000;

    [Test]
    public void An_exception_that_nobody_has_foreseen_is_the_failure_of_its_seed()
    {
        using var output = new StringWriter();
        var options = new SimulationOptions(OneSecond, new BrokenClock());
        int code = new CampaignReport(options, json: false, output).Run(start: 7, seeds: 2, threads: 1, require: false);
        Assert.That(code, Is.EqualTo(1));
        Assert.That(output.ToString(), Does.Contain("seed 7 failed after 0.5").And.Contain("seed 8 failed after 0.5"));
        Assert.That(output.ToString(), Does.Contain("unexpected KeyNotFoundException").And.Contain("there is no such key"));
        Assert.That(output.ToString(), Does.Contain("replay with: raft-jepsen sim --replay 7 --virtual 1000ms"));
    }

    [Test]
    public void A_measurement_names_such_seeds_and_takes_none_for_a_find()
    {
        MutantVerdict verdict = new MutantMeasurement(OneSecond, repeats: 1, limit: 3, threads: 1).Measure(new BrokenClock());
        Assert.That(verdict.Unexpected.Select(result => result.Seed), Is.EqualTo(new[] { 0UL, 1UL, 2UL }));
        Assert.That(verdict.Median, Is.Null);
    }

    private sealed class BrokenClock() : Mutant("broken-clock", "A clock throws after half a second.", "S")
    {
        public override long Clock(SimulatedNode node, long now)
            => now < OneSecond / 2 ? base.Clock(node, now) : throw new KeyNotFoundException("there is no such key");
    }
}
