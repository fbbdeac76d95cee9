using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>The command lines in the help of the last release, and their current spellings.</summary>
[Parallelizable]
public sealed class ReleasedExamplesTests
{
    // These would contact an outside service or wait for a person, and have tests of their own.
    private static readonly string[] NotRun =
    [
        "certificate get",
        "vpn engine install",
        "dashboard",
        "doctor",
        "status --api",
        "webhooks set",
        "--upload",
        "--target",
    ];

    private static string[] Lines => File.ReadAllLines(ReleasedVersions.PathOf("a53b0f0", "examples.txt"));

    [Test]
    public void Each_is_accepted() =>
        Assert.That(Lines.Select(line => InProcessCli.Parse(InProcessCli.ArgumentsOf(line), UsageErrors.Find)).OfType<string>(), Is.Empty);

    [Test]
    [Long]
    public async Task Each_that_asks_a_node_gets_an_answer()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        using var folder = new TempDirectory();
        using IDisposable all = Assert.EnterMultipleScope();
        foreach (string line in Lines.Where(line => !NotRun.Any(line.Contains)))
        {
            string[] words = InProcessCli.ArgumentsOf(line);
            if (InProcessCli.Parse(words, parsed => parsed.CommandResult.Command.Options.Contains(LocalNode.Config)))
            {
                words = Array.ConvertAll(words, word =>
                    Path.GetExtension(word) is ".json" or ".csv" or ".backup" ? $"{folder.Path}/{word}" : word
                );
                ProgramResult result = await ProgramRun.RunAsync([.. words, "--config", fleet.Files.Config]);
                Assert.That(result.ErrorText, Does.Not.Match("unexpected|does not support|--help'|is required"), line);
                Assert.That(result.AllText, Is.Not.Empty, line);
            }
        }
    }

    [Test]
    [Slow]
    [Long]
    public async Task The_new_verbs_work_and_a_dry_run_removes_nothing()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await RunAsync("users add anna");
        await RunAsync("users disable anna");
        await RunAsync("users remove anna --dry-run");
        Assert.That(fleet.State.Users.Users["anna"].IsServed(0), Is.False);
        await RunAsync("users enable anna");
        Assert.That(fleet.State.Users.Users["anna"].IsServed(0), Is.True);

        await RunAsync("announcements add a&b=c+d");
        Assert.That(await RunAsync("announcements list"), Does.Contain("a&b=c+d").And.EqualTo(await RunAsync("announce")));
        Assert.That(await RunAsync("servers list"), Does.Contain("n1"));
        await Eventually.Holds(() => !fleet.State.Names.Served.IsEmpty, "the voter has announced its name");
        Assert.That(await RunAsync("dns list"), Does.Contain("primary"));
        ProgramResult names = await ProgramRun.RunAsync("__complete", "users", "show", "--config", fleet.Files.Config, "a");
        Assert.That(names.Text.Trim(), Is.EqualTo("anna"));

        async Task<string> RunAsync(string line) =>
            (await ProgramRun.RunAsync([.. line.Split(' '), "--config", fleet.Files.Config])).Require();
    }
}
