using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>How a node's files get to their place. The acceptance suite covers ownership and systemd.</summary>
public sealed class InstallTests
{
    private FleetFiles _files = null!;

    private string Target => Path.Combine(_files.Root, "etc");

    private string TargetData => Path.Combine(_files.Root, "lib");

    [SetUp]
    public void SetUp() => _files = new FleetFiles();

    [TearDown]
    public void TearDown() => _files.Dispose();

    [Test]
    public void The_data_is_separated_from_the_configuration_which_keeps_its_comments()
    {
        const string Comment = "\r\n  // größer: \"dataDirectory\": \"old\"\r\n";
        File.WriteAllText(_files.Config, $"\uFEFF{{{Comment}\"mesh\": {{ \"ports\": [\"22\"] }},{File.ReadAllText(_files.Config)[1..]}");
        Directory.CreateDirectory(Path.Combine(_files.Data, "raft"));
        File.WriteAllText(Path.Combine(_files.Data, "raft", "log"), "entries");

        Copy();

        NodeConfiguration node = NodeConfigurationReader.Read(Target);
        Assert.That(node.DataDirectory, Is.EqualTo(TargetData));
        Assert.That(File.ReadAllText(node.File), Does.Contain(Comment));
        Assert.That(File.ReadAllText(Path.Combine(TargetData, "raft", "log")), Is.EqualTo("entries"));
        Assert.That(Directory.GetDirectories(Target), Is.Empty);
    }

    [TestCase("ca.key")]
    [TestCase(".ssh/id_ed25519")]
    public void A_directory_with_the_operators_own_keys_is_refused(string name)
    {
        var key = new FileInfo(Path.Combine(_files.Fleet, "n1", name));
        key.Directory!.Create();
        File.WriteAllText(key.FullName, "secret");

        Assert.That(Copy, Throws.TypeOf<OperatorException>().With.Message.Contains("a directory of their own"));
        Assert.That(Target, Does.Not.Exist);
    }

    [Test]
    public void Links_in_the_service_users_directory_are_not_followed(
        [Values("node.key", "node.key.new")] string name, [Values] bool isJoin)
    {
        string other = Path.Combine(_files.Root, "other");
        File.WriteAllText(other, "root's file");
        Directory.CreateDirectory(Target);
        File.CreateSymbolicLink(Path.Combine(Target, name), other);

        if (isJoin)
        {
            using var launcher = new ChildLauncher();
            new ServerFiles(Target, launcher).PrepareKey();
        }
        else
        {
            Copy();
        }

        Assert.That(File.ReadAllText(other), Is.EqualTo("root's file"));
        Assert.That(File.ReadAllText(Path.Combine(Target, "node.key")), Does.Contain("PRIVATE KEY"));
    }

    [Test]
    public async Task The_directory_of_the_whole_fleet_is_refused()
    {
        ProgramResult result = await ProgramRun.RunAsync("install", _files.Fleet);

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(string.Concat(result.Errors), Does.Contain("Name the directory of one server"));
    }

    private void Copy() => NodeDirectory.Copy(_files.Config, _files.Data, Target, TargetData);
}
