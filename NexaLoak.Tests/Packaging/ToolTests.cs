using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The .NET tool as its users get it.</summary>
[Long]
public sealed class ToolTests
{
    [Test]
    public async Task The_tool_installs_and_brings_the_command()
    {
        using var folder = new TempDirectory();
        string feed = Path.Combine(folder.Path, "feed");
        string tools = Path.Combine(folder.Path, "tools");
        string project = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");
        await DotnetCommand.RunAsync(project, "pack", "--no-build", "-c", Repository.Configuration, "-o", feed);
        await DotnetCommand.RunAsync(folder.Path, "tool", "install", "NexaLoak", "--tool-path", tools, "--source", feed);

        ProgramResult result = await ProgramRun.RunCommandAsync([Path.Combine(tools, "nexaloak"), "doctor", "--help"]);

        result.Require();
        Assert.That(result.Text, Does.Contain("nexaloak doctor [options]"));
    }
}
