using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

public sealed partial class JobQueueSampleTests
{
    private static string Folder => Path.Combine(Repository.Root, "docs", "samples", "JobQueue");

    [Test]
    [Long]
    public Task Any_of_its_nodes_takes_jobs_while_one_dies_and_another_joins()
        => JobQueueScenario.RunAsync(Path.Combine(Folder, "bin", Repository.Configuration, "net11.0", "JobQueue.dll"));

    /// <summary>What is there only because the queue lies on several machines; health, metrics and changes of the members are what the sample shows.</summary>
    [Test]
    public void Less_than_a_tenth_of_it_is_plumbing()
    {
        string[] lines = [.. Directory.EnumerateFiles(Folder, "*.cs").SelectMany(File.ReadLines).Where(line => !Ignored().IsMatch(line))];
        string[] plumbing = [.. lines.Where(line => Plumbing().IsMatch(line))];
        TestContext.Out.WriteLine($"{plumbing.Length} of {lines.Length}:\n{string.Join('\n', plumbing)}");
        Assert.That(plumbing.Length * 10, Is.LessThan(lines.Length));
    }

    [GeneratedRegex(@"^\s*(//.*|using .*)?$")]
    private static partial Regex Ignored();

    [GeneratedRegex(@"AddRaft\(builder|UseGrpcTransport|UseLeaderRedirect|MapRaft|ReadBarrier|StateMachineSnapshot\.")]
    private static partial Regex Plumbing();
}
