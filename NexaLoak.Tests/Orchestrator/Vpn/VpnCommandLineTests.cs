using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>How <c>nexaloak vpn</c> is called, and what it says when that is wrong.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class VpnCommandLineTests
{
    [TestCase(0, "nexaloak vpn set <FILE> [options]", "vpn", "set", "--help")]
    [TestCase(0, "nexaloak vpn show [options]", "vpn", "show", "--help")]
    [TestCase(2, "See 'nexaloak vpn set --help'.", "vpn", "set")]
    [TestCase(2, "'x' is not a command or option of nexaloak vpn show. An example is 'nexaloak vpn show --template'.", "vpn", "show", "x")]
    [TestCase(1, "/no/such: there is no such file.", "vpn", "set", "/no/such")]
    [TestCase(1, "/ can't be read: ", "vpn", "set", "/")]
    [TestCase(1, "There is no configuration at ", "vpn", "show")]
    public async Task It_says_what_it_takes(int exitCode, string text, params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync(arguments);

        Assert.That(result.ExitCode, Is.EqualTo(exitCode));
        Assert.That(result.AllText, Does.Contain(text));
        Assert.That(result.Errors, Has.Count.EqualTo(exitCode == 0 ? 0 : 1));
    }

    [Test]
    public async Task The_shipped_example_is_the_first_one_in_the_manual()
    {
        string page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides/vpn-config.md"));

        ProgramResult result = await ProgramRun.RunAsync("vpn", "example");

        Assert.That(string.Join('\n', result.Output), Is.EqualTo(page.Split("```json\n")[1].Split("\n```")[0]));
    }
}
