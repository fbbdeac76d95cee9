using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>The log level, and priorities for systemd's journal.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
internal sealed class LoggingTests
{
    [Test]
    [Long]
    public async Task The_flag_overrides_the_configured_level_and_the_journal_gets_priorities()
    {
        IReadOnlyCollection<string> lines = await ServeAsync(AsJournal(1), "--log-level", "debug", "--log-format", "json");

        IEnumerable<(string, string?)> levels = lines.Select(line =>
            (line[..3], JsonElement.Parse(line[3..]).GetProperty("LogLevel").GetString())
        );
        Assert.That(levels.Distinct(), Is.SupersetOf([("<7>", "Debug"), ("<6>", "Information")]));
        Assert.That(lines, Has.None.Contains("\"Category\":\"Microsoft"), "libraries stay quiet");
    }

    [Test]
    [Long]
    public async Task The_configured_level_applies_and_redirected_output_gets_no_priorities()
    {
        IReadOnlyCollection<string> lines = await ServeAsync(AsJournal(2));

        Assert.That(lines, Is.Not.Empty.And.All.Match(@"^\d{4}-\S+ (warn|fail): "));
    }

    [Test]
    public async Task A_fatal_error_has_the_priority_of_an_error()
    {
        using var files = new FleetFiles(Alone.Of);
        files.Edit(root => root["logLevel"] = "loud");
        ProgramResult result = await ProgramRun.RunCommandAsync([.. AsJournal(2), "serve", "--config", files.Config]);
        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors.Single(), Does.StartWith("<3>nexaloak: ").And.Contain("'loud' is not a log level"));
    }

    [Test]
    public void A_joining_server_does_not_inherit_the_level()
    {
        using var files = new FleetFiles(Alone.Of);
        files.Edit(root => root["logLevel"] = "debug");

        Assert.That(NodeConfigurationReader.Read(files.Config).Shared.ContainsKey("logLevel"), Is.False);
    }

    // As systemd does it: the variable names the device and the inode of a stream.
    private static string[] AsJournal(int descriptor) =>
        ["sh", "-c", $"export JOURNAL_STREAM=$(stat -Lc %d:%i /proc/$$/fd/{descriptor}); exec \"$@\"", "sh", .. ProgramRun.Nexaloak];

    // A fleet of one always has something to warn about.
    private static async Task<IReadOnlyCollection<string>> ServeAsync(string[] program, params string[] options)
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        files.Edit(root => root["logLevel"] = "warning");
        using ProgramRun run = ProgramRun.StartCommand([.. program, "serve", "--config", files.Config, .. options]);
        await files.WaitForLeaderAsync();
        await Eventually.Holds(() => run.Output.Any(line => line.Contains("FleetReporter", StringComparison.Ordinal)), "the node logs");
        Assert.That(await run.TerminateAsync(), Is.Zero);
        return run.Output;
    }
}
