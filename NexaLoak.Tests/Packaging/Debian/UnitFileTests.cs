using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>systemd ignores what it does not understand in a unit, and says so in its log only.</summary>
public sealed class UnitFileTests
{
    private static readonly string[] Units = [.. Directory.EnumerateFiles(DebianPackage.Sources, "nexaloak*.*").Select(file => Path.GetFileName(file))];

    [Test]
    public async Task Systemd_understands_every_line()
    {
        Prerequisites.Program("systemd-analyze");

        // The programs are not installed here, and systemd looks for them.
        using var folder = new TempDirectory();
        foreach (string unit in Units)
        {
            string[] lines = await File.ReadAllLinesAsync(Path.Combine(DebianPackage.Sources, unit));
            await File.WriteAllLinesAsync(
                Path.Combine(folder.Path, unit), lines.Select(line => line.StartsWith("ExecStart=", StringComparison.Ordinal) ? "ExecStart=/bin/true" : line));
        }

        ProgramResult result = await ProgramRun.RunCommandAsync(["systemd-analyze", "verify", .. Units.Select(unit => Path.Combine(folder.Path, unit))]);

        Assert.That(result.Output.Concat(result.Errors).Where(line => line.Contains("nexaloak", StringComparison.Ordinal)), Is.Empty);
        result.Require();
    }
}
