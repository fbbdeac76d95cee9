using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Which corrupt files a node sets aside, and which it never does.</summary>
[Parallelizable]
internal sealed class AuxiliaryFileTests
{
    [Test]
    [Long]
    public async Task A_node_starts_without_its_corrupt_traffic_counters_and_names_the_file()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        files.Edit(root => root["vpn"]!["run"] = "child");
        string file = Path.Combine(Directory.CreateDirectory(files.Data).FullName, "traffic");
        byte[] garbage = [0xff, 0xff, 0xff];
        await File.WriteAllBytesAsync(file, garbage);

        using ProgramRun node = files.Serve();
        await Eventually.HoldsAsync(async () => node.HasExited || await Alone.IsServingAsync(files.Api), "the node starts");

        ProgramResult status = await ProgramRun.RunAsync("status", "--config", files.Config);
        Assert.That(status.Output, Has.Some.EqualTo($"corrupt file set aside: {file}.corrupt"), node.ErrorText);
        Assert.That(node.Output, Has.Some.Contains($"{file} is corrupt"));
        Assert.That(await File.ReadAllBytesAsync($"{file}.corrupt"), Is.EqualTo(garbage));
    }

    [TestCase("")]
    [TestCase("null")]
    [TestCase("[null]")]
    [TestCase("""[{"Name":"n2","Id":2,"Fl""")]
    [TestCase("""[{"Name":"n2","Id":2,"Fleet":"nowhere"}]""")]
    public void An_exit_node_with_a_corrupt_voter_list_uses_the_configured_voters(string content)
    {
        using var directory = new TempDirectory();
        string file = Path.Combine(directory.Path, "voters.json");
        File.WriteAllText(file, content);
        var files = new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance);
        KnownVoter[] configured = [new("n1", 1, new IPEndPoint(IPAddress.Loopback, 7401))];

        Assert.That(new VoterList(directory.Path, configured, files).Current, Is.EqualTo(configured));
        Assert.That(Directory.GetFiles(directory.Path), Is.EqualTo([$"{file}.corrupt"]).And.EqualTo(files.SetAside));
    }

    [Test]
    public void Credentials_are_never_set_aside([Values("node.key", "node.crt", "ca.crt", "node.revocation", "mesh.key")] string name)
    {
        using var directory = new TempDirectory();
        string file = Path.Combine(directory.Path, name);
        File.WriteAllText(file, "corrupt");
        var files = new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance);

        Assert.That(() => files.Read<string>(file, _ => throw new FormatException()), Throws.ArgumentException);
        Assert.That(Directory.GetFiles(directory.Path), Is.EqualTo([file]));
    }
}
