using NUnit.Framework;

namespace NexaLoak.Tests.Jepsen;

[Long]
[Parallelizable(ParallelScope.All)]
internal sealed class DefaultFolderTests
{
    [Test]
    public async Task The_printed_command_runs_as_printed()
    {
        using var folder = new TempDirectory();

        // The program ends at once, so a run only writes its report.
        string first = await RunAsync("raft-jepsen run --seed 1 --nodes 1 --network loopback -- false");
        string second = await RunAsync(first.Split("Run again with: ")[1].Split('\n')[0]);

        Assert.That(first, Does.Contain("The report is in run-1. "));
        Assert.That(second, Does.Contain("The report is in run-1-2. "));
        Assert.That(Directory.GetFiles(folder.Path, "results.json", SearchOption.AllDirectories), Has.Length.EqualTo(2));

        async Task<string> RunAsync(string command)
        {
            string tool = Path.Combine(AppContext.BaseDirectory, "raft-jepsen.dll");
            string[] words = ["env", "-C", folder.Path, "dotnet", "exec", tool, .. command.Split(' ')[1..]];
            return (await ProgramRun.RunCommandAsync(words, limit: JepsenRun.Limit)).AllText;
        }
    }
}
