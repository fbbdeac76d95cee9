using System.Runtime.Versioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>Root scripts neither read nor write through a link among the service user's files.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RootScriptLinkTests : IDisposable
{
    private const string Secret = "secret-of-root";

    private static readonly string[] Inputs = ["request", "forwards", "mesh", "wanted", "next.deb", "action"];
    private static readonly string[] Outputs = ["forwards.done", "mesh.done", "action.done", "outcome"];

    private readonly TempDirectory _root = new();

    private string Target => Path.Combine(_root.Path, "target");

    private string Data => Path.Combine(_root.Path, "var/lib/nexaloak");

    [SetUp]
    public void Prepare()
    {
        Directory.CreateDirectory(Data);
        Directory.CreateDirectory(Target);
        Array.ForEach(Inputs, name => File.WriteAllText(Path.Combine(Target, name), $"{Secret}\n"));
        Array.ForEach(["nft", "sysctl", "systemctl"], name => Stub(name, ""));
        Stub("ip", "echo default dev wire");
    }

    public void Dispose() => _root.Dispose();

    [Test]
    public async Task A_linked_directory_is_refused([Values("network", "address", "upgrade", "unit")] string kind)
    {
        Directory.CreateSymbolicLink(Path.Combine(Data, kind), Target);

        Assert.That(await RunAsync(kind), Does.Contain("is a symbolic link. Replace it with a directory."));
    }

    [TestCase("network", "mesh is not a readable file")]
    [TestCase("address", "Too many levels of symbolic links")]
    [TestCase("upgrade", "failed the request can't be read")]
    [TestCase("unit", "action is not a readable file")]
    public async Task Linked_files_are_not_followed(string kind, string error)
    {
        DirectoryInfo directory = Directory.CreateDirectory(Path.Combine(Data, kind));
        foreach (string name in Inputs.Concat(Outputs).Concat(Outputs.Select(name => $"{name}.new")))
        {
            File.CreateSymbolicLink(Path.Combine(directory.FullName, name), Path.Combine(Target, name));
        }

        string printed = await RunAsync(kind);

        var answers = directory.GetFiles().Where(file => file.LinkTarget is null).Select(file => File.ReadAllText(file.FullName));
        Assert.That(printed + string.Concat(answers), Does.Contain(error).And.Not.Contain(Secret));
        Assert.That(Path.Combine(directory.FullName, "request"), Does.Not.Exist);
    }

    [Test]
    public async Task A_directory_that_becomes_a_link_during_the_run_is_not_followed()
    {
        string directory = Directory.CreateDirectory(Path.Combine(Data, "network")).FullName;
        await File.WriteAllTextAsync(Path.Combine(directory, "forwards"), "");
        Stub("nft", $"[ -L {directory} ] || {{ mv {directory} {Data}/moved; ln -s {Target} {directory}; }}");

        await RunAsync("network");

        Assert.That(Directory.GetFiles($"{Data}/moved").Select(Path.GetFileName), Is.EquivalentTo(["forwards", "forwards.done"]));
    }

    private void Stub(string name, string script)
    {
        string file = Path.Combine(_root.Path, name);
        File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // Returns the script's error output, having checked that the target is untouched.
    private async Task<string> RunAsync(string kind)
    {
        string[] command = kind switch
        {
            "network" => ["change-network", Path.Combine(Data, kind)],
            "address" => ["take-address"],
            "upgrade" => ["install-upgrade"],
            _ => ["control-unit", "engine.service", Path.Combine(Data, kind)],
        };
        using ProgramRun run = ProgramRun.StartCommand(
            ["env", "LC_ALL=C", $"PATH={_root.Path}:{DebianPackage.Sources}:/usr/bin:/bin", $"NEXALOAK_ROOT={_root.Path}", .. command]);
        ProgramResult result = await run.WaitAsync();

        Assert.That(Directory.GetFiles(Target).Select(Path.GetFileName), Is.EquivalentTo(Inputs));
        Assert.That(Directory.GetFiles(Target).Select(File.ReadAllText), Has.All.EqualTo($"{Secret}\n"));
        return string.Join('\n', result.Errors);
    }
}
