using System.Runtime.Versioning;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator;

[UnsupportedOSPlatform("windows")]
public sealed class InitTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private string _root = "";

    private string Out => Path.Combine(_root, "fleet");

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("nexaloak-init-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Init_writes_each_node_what_it_needs_and_says_what_is_next()
    {
        ProgramResult result = await InitAsync();

        result.Require();
        Assert.That(result.Output, Has.Some.Contains("nexaloak node serve --config nexaloak.json"));
        Assert.That(Files(), Is.EquivalentTo(new[]
        {
            "ca.crt", "ca.key",
            "n1/ca.crt", "n1/cloudflare.token", "n1/nexaloak.json", "n1/node.crt", "n1/node.key", "n1/node.revocation",
            "n2/ca.crt", "n2/cloudflare.token", "n2/nexaloak.json", "n2/node.crt", "n2/node.key", "n2/node.revocation",
        }));
        using NodeCertificate certificate = NodeCertificate.Load(Path.Combine(Out, "n2/node.crt"), Path.Combine(Out, "n2/node.key"));
        Assert.That(certificate.Identity.NodeId.Value, Is.EqualTo(2));
    }

    [TestCase("Child", "V2Ray")]
    [TestCase("Elsewhere", "V2Ray", "--vpn-run", "elsewhere")]
    [TestCase("Child", "Xray", "--engine", "xray")]
    public async Task A_new_fleet_runs_its_engine_by_default(string run, string engine, params string[] options)
    {
        await InitAsync(options);

        NodeConfiguration node = NodeConfigurationReader.Read(Path.Combine(Out, "n2"));
        Assert.That(($"{node.Vpn.Run}", $"{node.Vpn.Engine}"), Is.EqualTo((run, engine)));
        Assert.That($"{node.Shared["vpn"]!["run"]}", Is.EqualTo(run).IgnoreCase, "joining and restored servers inherit it");
    }

    [Test]
    public async Task The_printed_steps_fit_a_directory_typed_with_a_space_and_a_final_slash()
    {
        ProgramResult result = await InitAsync("--out", $"{Out} one/");

        Assert.That(result.Output, Has.Some.EndsWith($"scp -r '{Out} one/n2' root@10.0.0.2:"), string.Concat(result.Errors));
        Assert.That(result.Output, Has.Some.EndsWith("ssh root@10.0.0.2 'nexaloak node install n2 && rm -r n2'"));
    }

    [Test]
    public async Task Secrets_are_readable_by_their_owner_alone_and_never_in_the_configuration()
    {
        string token = new('s', 40);
        string tokenFile = Path.Combine(_root, "token");
        await File.WriteAllTextAsync(tokenFile, token);

        ProgramResult result = await InitAsync("--token-file", tokenFile);

        result.Require();
        foreach (string secret in (string[])["ca.key", "n1/node.key", "n1/cloudflare.token", "n2/node.key", "n2/cloudflare.token"])
        {
            Assert.That(File.GetUnixFileMode(Path.Combine(Out, secret)), Is.EqualTo(OwnerOnly), secret);
        }

        Assert.That((await File.ReadAllTextAsync(Path.Combine(Out, "n1/cloudflare.token"))).Trim(), Is.EqualTo(token));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(Out, "n1/nexaloak.json")), Does.Not.Contain(token));
        Assert.That(result.Text, Does.Not.Contain(token));
    }

    [Test]
    public async Task A_founder_starts_its_Raft_node_before_whatever_may_call_it()
    {
        await InitAsync();
        NodeConfiguration configuration = NodeConfigurationReader.Read(Path.Combine(Out, "n1"));
        var standing = new Standing(configuration.DataDirectory, isFounder: true, configuration.Tls.Certificate);
        await using WebApplication node = NodeServices.Build(configuration, standing, LogFormat.Json);

        IEnumerable<IHostedService> earlier = node.Services.GetServices<IHostedService>().TakeWhile(static service => service is not RaftHostedService);
        Assert.That(earlier.Where(static service => NodeTypes.All.Contains(service.GetType())), Is.Empty);
    }

    [Test]
    public async Task Nothing_is_overwritten()
    {
        Directory.CreateDirectory(Out);
        string precious = Path.Combine(Out, "precious");
        await File.WriteAllTextAsync(precious, "keep me");

        ProgramResult result = await InitAsync();

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors, Has.Count.EqualTo(1));
        Assert.That(result.Errors[0], Does.StartWith($"nexaloak: {Out} already exists").And.EndWith("Choose a new directory with --out."));
        Assert.That(Files(), Is.EqualTo(new[] { "precious" }));
    }

    [Test]
    public async Task Arguments_are_taken_as_people_type_them()
    {
        ProgramResult result = await InitAsync("--nodes", " n1 = 10.0.0.1, n2=10.0.0.2,", "--zone", "Example.COM.", "--domain", "VPN.example.com.");

        result.Require();
        string configuration = await File.ReadAllTextAsync(Path.Combine(Out, "n2/nexaloak.json"));
        Assert.That(configuration, Does.Contain("\"zone\": \"example.com\"").And.Contain("\"domain\": \"vpn.example.com\"").And.Contain("\"10.0.0.2\""));
    }

    [TestCase("--nodes", "n1=0.0.0.0", "is not NAME=IPV4")]
    [TestCase("--zone", "example", "'example' for --zone is not a fully qualified domain name")]
    [TestCase("--nodes", "n1=10.0.0.1,n1=10.0.0.2", "repeats a name or an address")]
    [TestCase("--nodes", "n1=10.0.0.1,n2=10.0.0.1", "repeats a name or an address")]
    [TestCase("--nodes", "n1=10.0.0", "is not NAME=IPV4")]
    [TestCase("--domain", "vpn.example.org", "is not in the zone")]
    [TestCase("--cluster", "My Cluster", "is not a valid cluster ID")]
    [TestCase("--raft-port", "0", "is not a port")]
    [TestCase("--nodes", ",", "names no server")]
    [TestCase("--vpn-run", "systemd", "'elsewhere'")]
    [TestCase("--bogus", "1", "'--bogus'")]
    public async Task A_wrong_argument_is_one_line(string option, string value, string cause)
    {
        ProgramResult result = await InitAsync(option, value);

        Assert.That(result.ExitCode, Is.EqualTo(2));
        Assert.That(result.Errors, Has.Count.EqualTo(1));
        Assert.That(result.Errors[0], Does.StartWith("nexaloak: ").And.Contain(cause).And.EndWith("See 'nexaloak init --help'."));
        Assert.That(Directory.Exists(Out), Is.False);
    }

    private Task<ProgramResult> InitAsync(params string[] more)
    {
        var arguments = new Dictionary<string, string>
        {
            ["--out"] = Out,
            ["--nodes"] = "n1=10.0.0.1,n2=10.0.0.2",
            ["--zone"] = "example.com",
            ["--domain"] = "vpn.example.com",
        };
        for (int i = 0; i < more.Length; i += 2)
        {
            arguments[more[i]] = more[i + 1];
        }

        return ProgramRun.RunAsync(["init", .. arguments.SelectMany(argument => (string[])[argument.Key, argument.Value])]);
    }

    private string[] Files()
        => [.. Directory.EnumerateFiles(Out, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(Out, file)).Order()];
}
