using System.Net;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>What <c>nexaloak up</c> keeps on the operator's machine.</summary>
public sealed class LocalStateTests
{
    private static readonly IPAddress Founder = IPAddress.Parse("203.0.113.1");

    [TestCase(true, "203.0.113.1:7400")]
    [TestCase(false, "0.0.0.0:7400")]
    public void The_founder_gets_a_valid_configuration_and_the_token_but_not_the_key_of_the_CA(bool hasAddress, string listen)
    {
        using var temp = new TempDirectory();
        var directory = new FleetDirectory(Path.Combine(temp.Path, "fleets", "vpn"));
        Assert.That(directory.Read(), Is.Null);
        directory.Create("vpn.example.com", "example.com", Founder);
        Assert.That(
            (directory.Read()!.Domain, directory.Read()!.Founder, directory.IsFounded),
            Is.EqualTo(("vpn.example.com", Founder, false))
        );

        var ipv6 = IPAddress.Parse("2001:db8::1");
        foreach (string line in directory.FounderFiles("secret-token", hasAddress, ipv6).Split('\n').TakeWhile(line => line != "end"))
        {
            File.WriteAllBytes(Path.Combine(temp.Path, line.Split(' ')[0]), Convert.FromBase64String(line.Split(' ')[1]));
        }

        Assert.That(NodeConfigurationReader.Read(Path.Combine(temp.Path, "nexaloak.json")).Raft.Listen.ToString(), Is.EqualTo(listen));
        Assert.That(NodeConfigurationReader.Read(Path.Combine(temp.Path, "nexaloak.json")).Ipv6, Is.EqualTo(ipv6));
        Assert.That(File.ReadAllText(Path.Combine(temp.Path, "cloudflare.token")), Is.EqualTo("secret-token\n"));
        Assert.That(Path.Combine(temp.Path, "ca.key"), Does.Not.Exist);
        Assert.That(
            Directory.GetFiles(directory.Location, "*", SearchOption.AllDirectories).Select(File.ReadAllText),
            Has.None.Contains("secret-token")
        );
    }

    [Test]
    public void The_names_of_former_servers_are_kept()
    {
        using var temp = new TempDirectory();
        var directory = new FleetDirectory(temp.Path);
        Assert.That(directory.ServerNames, Is.Empty);
        directory.MarkNamed(["n1", "n2", "n1"]);
        directory.MarkNamed(["n9", "n2"]);
        Assert.That(string.Join(' ', new FleetDirectory(temp.Path).ServerNames), Is.EqualTo("n1 n2 n9"));
    }

    [Test]
    public void A_directory_with_other_files_is_refused()
    {
        using var temp = new TempDirectory();
        File.WriteAllText(Path.Combine(temp.Path, "notes"), "");
        Assert.That(new FleetDirectory(temp.Path).Read, Throws.TypeOf<OperatorException>().With.Message.Contains("--out"));
    }

    [Test]
    public void One_run_at_a_time_makes_changes_and_checks_create_no_file()
    {
        using var temp = new TempDirectory();
        string directory = Path.Combine(temp.Path, "nexaloak");
        using var slower = new UpLock(directory);
        using (var first = new UpLock(directory))
        {
            Assert.That(directory, Does.Not.Exist);
            first.Require();
            Assert.That(() => new UpLock(directory), Throws.Exception.Message.Contains("Another 'nexaloak up'"));
        }

        Assert.That(slower.Require, Throws.Exception.Message.Contains("Another 'nexaloak up'"), "what it has checked is outdated");
        using var next = new UpLock(directory);
        Assert.That(next.Require, Throws.Nothing);
    }

    [Test]
    public async Task A_step_has_the_provisioning_functions_but_runs_none_and_keeps_words_whole()
    {
        const string Word = "it's $(one) word";
        ProgramResult result = await ProgramRun.RunCommandAsync(["bash", "-c", ServerScripts.Call(["step", Word])]);
        Assert.That((result.ExitCode, string.Concat(result.Output.Concat(result.Errors))), Is.EqualTo((0, $"set-up: {Word}")));
    }
}
