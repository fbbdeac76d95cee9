using System.CommandLine;
using System.Text.Json;
using NUnit.Framework;
using Raft.Jepsen.Commands;

namespace NexaLoak.Tests.Simulation.Groups;

[Parallelizable(ParallelScope.All)]
internal sealed class SimGroupsCommandTests
{
    [Test]
    public void The_last_line_of_json_sums_up_and_zero_means_no_failure()
    {
        (int code, string[] lines) = Run("sim", "--groups", "3", "--seeds", "2", "--virtual", "2s", "--json");
        JsonElement sum = JsonElement.Parse(lines[^1]);
        Assert.That(code, Is.Zero);
        Assert.That((sum.GetProperty("seeds").GetInt64(), sum.GetProperty("failures").GetInt64()), Is.EqualTo((2L, 0L)));
    }

    [Test]
    public void A_failure_names_its_seed_and_a_replay_that_fails_alike()
    {
        (int code, string[] lines) = Run("sim", "--groups", "3", "--seeds", "1", "--start", "5", "--virtual", "2s", "--mutant", "answers-counted-twice");
        Assert.That(code, Is.EqualTo(1));
        Assert.That(lines[0], Does.StartWith("seed 5 failed").And.Contain("G1"));
        Assert.That(lines.Count(line => line.StartsWith("  process ", StringComparison.Ordinal)), Is.Positive);

        string[] replay = lines.Single(line => line.StartsWith("replay with: ", StringComparison.Ordinal)).Split(' ')[3..];
        (int again, string[] replayed) = Run(replay);
        Assert.That((again, replayed[0]), Is.EqualTo((1, lines[0])));
    }

    [TestCase("at least 1", "--groups", "0")]
    [TestCase("at most 200", "--groups", "201")]
    [TestCase("no mutant 'vote-twice' of groups", "--groups", "2", "--mutant", "vote-twice")]
    [TestCase("no mutant 'reads-wait'", "--mutant", "reads-wait")]
    [TestCase("--workload does not go with --groups", "--groups", "2", "--workload", "append")]
    [TestCase("--shrink does not go with --groups", "--groups", "2", "--shrink", "1")]
    public void Bad_options_are_explained(string explanation, params string[] options)
        => Assert.That(Root().Parse(["sim", .. options]).Errors.Select(error => error.Message), Has.Some.Contain(explanation));

    private static RootCommand Root() => new() { SimCommand.Create() };

    private static (int Code, string[] Lines) Run(params string[] arguments)
    {
        using var output = new StringWriter();
        int code = Root().Parse(arguments).Invoke(new InvocationConfiguration { Output = output, Error = output });
        return (code, output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
