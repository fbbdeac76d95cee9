using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>A program that uses the testing package: the manual's first example, and then state machines with planted bugs.</summary>
internal static partial class SimulationScenario
{
    /// <summary>The manual's later examples follow it. They are compiled, and run only with an argument.</summary>
    private const string PlantedBugs = """
        foreach (string name in new[] { "None", "ReadsDate", "CounterNotSaved", "StringHashOrder" })
        {
            JobBoardBug bug = Enum.Parse<JobBoardBug>(name);
            var board = new ClusterSimulation<JobBoard>(node => new(node, bug), JobBoard.NextCommand, b => b.Describe()) { Seeds = 2 };
            try
            {
                Console.WriteLine($"{name}: {board.Run()}");
            }
            catch (SimulationFailedException failure)
            {
                Console.WriteLine($"{name}: {failure.Message}");
            }
        }

        try
        {
            GUIDE
        }
        catch (SimulationFailedException failure)
        {
            Console.WriteLine(failure.Message);
        }

        if (args.Length == 0)
        {
            return;
        }

        """;

    private static readonly string[] Machines =
    [
        "docs/samples/KeyValue/KeyValueStore.cs",
        "NexaLoak.Tests/Raft/Testing/JobBoard.cs",
        "NexaLoak.Tests/Raft/Testing/JobBoardBug.cs",
    ];

    public static void WriteSources(string directory)
    {
        foreach (string file in Machines)
        {
            File.Copy(Path.Combine(Repository.Root, file), Path.Combine(directory, Path.GetFileName(file)));
        }

        string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "raft", "testing.md"));
        string[] examples = [.. Example().Matches(page).Select(static match => match.Groups["code"].Value)];
        string office = new FaultTestingGuide(FaultTestingGuide.Bug.SeatAfterTheLast).StateMachine;
        File.WriteAllText(Path.Combine(directory, "BoxOffice.cs"), office);
        File.WriteAllLines(
            Path.Combine(directory, "Program.cs"),
            [
                "using System.Text.Json;",
                "using NexaLoak.Tests.Testing;",
                examples[0],
                PlantedBugs.Replace("GUIDE", FaultTestingGuide.Simulation, StringComparison.Ordinal),
                .. examples[1..],
            ]
        );
    }

    public static async Task RunAsync(string program)
    {
        string output = await DotnetCommand.RunAsync(Path.GetDirectoryName(program)!, "exec", program);
        TestContext.Out.WriteLine(output);
        Assert.Multiple(() =>
        {
            Assert.That(output, Does.StartWith("20 seeds passed").And.Contain("None: 2 seeds passed").And.Not.Contain("not checked"));
            Assert.That(output, Does.Match(@"CounterNotSaved: IncompleteSnapshot: .*\n(  .*\n)+  JobBoard\._lastNumber after Restore: 0"));
            Assert.That(output, Does.Contain("BrokenRule: A rule is broken: A seat is sold twice."));
            Assert.That(output, Does.Match("StringHashOrder: NondeterministicApply: .* iteration order of a hash table"));
            if (Raft.Testing.Processes.SystemClock.IsSupported)
            {
                Assert.That(output, Does.Contain("ReadsDate: NondeterministicApply: Apply or the query reads the wall clock"));
            }
        });
    }

    [GeneratedRegex(@"```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
