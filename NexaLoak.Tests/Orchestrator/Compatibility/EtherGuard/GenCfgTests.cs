using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.EtherGuard;

/// <summary><c>nexaloak mesh gencfg</c>, run once more on the same file.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class GenCfgTests
{
    [Test]
    public async Task It_goes_by_the_fleet_and_lets_in_only_those_who_are_new()
    {
        await using ManageNode node = await ManageNode.StartAsync("");
        using var folder = new TempDirectory();
        string FileOf(int id) => Path.Combine(folder.Path, $"eg_net{id}.conf");
        Assert.That(await RunAsync(node, folder.Path, "[2,5,6]"), Is.EqualTo(["2: n2, a server of the fleet, which needs no file.", $"5: {FileOf(5)}", $"6: {FileOf(6)}"]));

        File.Delete(FileOf(5));
        node.Log.Send(new Command { RemoveGuest = new RemoveGuest { Id = 6 } });
        Assert.That(await RunAsync(node, folder.Path, "[5~7]"), Is.EqualTo(
        [
            "5: eg_net5 is already in the mesh.",
            $"6: {FileOf(6)} exists, but the mesh has no such peer. Move the file away, and run the command again.",
            $"7: {FileOf(7)}",
        ]));
        Assert.That(node.Fleet.Guests.Keys, Is.EqualTo([5UL, 7UL]));
    }

    [Test]
    public async Task A_key_outlives_a_file_that_could_not_be_written()
    {
        await using ManageNode node = await ManageNode.StartAsync("");
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "eg_net5.conf");
        Directory.CreateDirectory(file);
        Assert.That(await RunAsync(node, folder.Path, "[5]", exitCode: 1), Is.Empty);
        Directory.Delete(file);

        Assert.That(await RunAsync(node, folder.Path, "[5]"), Is.EqualTo([$"5: {file}"]));
        string key = (await File.ReadAllLinesAsync(file)).Single(line => line.StartsWith("PrivateKey = ", StringComparison.Ordinal))["PrivateKey = ".Length..];
        Assert.That(WireGuardKey.PublicOf(WireGuardKey.Parse(key)!), Is.EqualTo(node.Fleet.Guests[5].Key));
        Assert.That(Directory.EnumerateFileSystemEntries(folder.Path), Is.EqualTo([file]), "it stands nowhere else");
    }

    // What it says of each node.
    private static async Task<string[]> RunAsync(ManageNode node, string folder, string ids, int exitCode = 0)
    {
        using var files = new TempDirectory();
        string network = Path.Combine(files.Path, "gensuper.yaml");
        await File.WriteAllTextAsync(network, $"Network name: eg_net\nNode IDs: \"{ids}\"\n");
        ProgramResult result = await ProgramRun.RunCommandAsync([$"NEXALOAK_API={node.Api}", "NEXALOAK_TOKEN=any", .. ProgramRun.Nexaloak, "mesh", "gencfg", network, "--out", folder]);
        Assert.That(result.ExitCode, Is.EqualTo(exitCode), result.ErrorText);
        return [.. result.Output.Where(line => char.IsAsciiDigit(line[0]))];
    }
}
