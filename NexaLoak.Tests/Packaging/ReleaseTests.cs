using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Tests.Packaging.Debian;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The steps of <c>.ci/release</c> that need no build.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Slow]
public sealed class ReleaseTests : IDisposable
{
    private const string Mit = """<license type="expression">MIT</license>""";

    private readonly TempDirectory _folder = new();
    private readonly List<string> _locked = [];

    public void Dispose() => _folder.Dispose();

    [Test]
    [Long]
    public async Task Every_scenario_runs_and_one_failure_fails_the_release()
    {
        using ProgramRun help = ProgramRun.Start("demo", "--help");
        Write("help", string.Join('\n', (await help.WaitAsync()).Output));
        string program = Write(
            "program",
            $"""
            #!/bin/sh
            [ "$2" != --help ] || exec cat {_folder.Path}/help
            echo "$*" >>{_folder.Path}/calls
            [ "$3" != drain ]
            """
        );
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        ProgramResult result = await RunAsync(Path.Combine(Repository.Root, ".ci/scenarios"), program, $"{_folder.Path}/logs");

        Assert.That(
            await File.ReadAllLinesAsync($"{_folder.Path}/calls"),
            Is.EquivalentTo(ScenarioCatalog.Names.Except([ScenarioCatalog.All]).Select(name => $"demo --scenario {name} --once"))
        );
        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors, Has.Some.StartsWith("Failed: drain. "));
    }

    [Test]
    public async Task The_notices_have_the_runtime_and_each_package_with_its_license_text()
    {
        AddPackage("Plain", $"{Mit}<copyright>Copyright A &amp; B</copyright>");
        AddPackage("Custom", """<license type="file">legal/terms.txt</license>""");
        Write("custom/1.0.0/legal/terms.txt", "Custom terms");
        Write("custom/1.0.0/THIRD-PARTY-NOTICES.TXT", "Bundled code");
        AddPackage("Compiler", "<developmentDependency>true</developmentDependency>");

        ProgramResult result = await GenerateNoticesAsync();

        result.Require();
        string[] expected =
        [
            "Microsoft.NETCore.App.Runtime.NativeAOT.linux-x64 1.0.0",
            "Plain 1.0.0",
            "  Copyright A & B",
            "Custom terms",
            "Bundled code",
        ];
        Assert.That(result.Output, Is.SupersetOf(expected).And.None.Contains("Compiler"));
        Assert.That(result.Output, Has.One.StartsWith("Permission is hereby granted"));
    }

    [TestCase("""<license type="expression">GPL-3.0-only</license>""")]
    [TestCase("")]
    public async Task A_package_without_a_known_license_text_fails_the_build(string metadata)
    {
        AddPackage("Unknown", metadata);

        ProgramResult result = await GenerateNoticesAsync();

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors, Has.One.Contains("Unknown 1.0.0 has no text for its license"));
    }

    private static Task<ProgramResult> RunAsync(params string[] command) => ProgramRun.RunCommandAsync(command);

    private Task<ProgramResult> GenerateNoticesAsync()
    {
        AddPackage("Microsoft.NET.ILLink.Tasks", Mit);
        string lockFile = Write("packages.lock.json", string.Concat(_locked));
        AddPackage("Microsoft.NETCore.App.Runtime.NativeAOT.linux-x64", Mit);
        AddPackage("Microsoft.AspNetCore.App.Runtime.linux-x64", Mit);
        string script = Path.Combine(DebianPackage.Sources, "third-party-notices");
        return RunAsync("env", $"NUGET_PACKAGES={_folder.Path}", script, "linux-x64", lockFile);
    }

    private void AddPackage(string name, string metadata)
    {
        _locked.Add($"      \"{name}\": {{\n        \"resolved\": \"1.0.0\"\n      }},\n");
        Write($"{name}/1.0.0/{name}.nuspec".ToLowerInvariant(), $"<package><metadata>{metadata}</metadata></package>\n");
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }
}
