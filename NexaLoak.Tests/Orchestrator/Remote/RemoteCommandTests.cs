using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Remote;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>Commands on the operator's machine reach a real node through a real OpenSSH client and server.</summary>
[Platform("Linux")]
[UnsupportedOSPlatform("windows")]
[Long]
public sealed class RemoteCommandTests
{
    private const string OldAddress = "127.0.0.2";
    private const string Password = "correct horse";

    // It asks for the password only on its first use, as sudo does when a rule changes. The acceptance tests use the real one.
    private const string Sudo = $$"""
        [ "$2" = -S ] || { echo 'sudo: a password is required' >&2; exit 1; }
        if [ ! -e ~/asked ]; then
            read -r password
            [ "$password" = '{{Password}}' ] || { echo 'Sorry, try again.' >&2; exit 1; }
            touch ~/asked
        fi
        shift 5
        exec "$@"
        """;

    private CloudflareEmulator _cloud = null!;
    private FleetFiles _files = null!;
    private ProgramRun _node = null!;
    private Workstation _machine = null!;

    [OneTimeSetUp]
    public async Task StartNode()
    {
        _cloud = await Alone.StartCloudAsync();
        _files = new FleetFiles(_cloud);
        _node = _files.Serve();
        await _files.WaitForLeaderAsync();
    }

    [OneTimeTearDown]
    public async Task StopNode()
    {
        _node.Dispose();
        _files.Dispose();
        await _cloud.DisposeAsync();
    }

    [SetUp]
    public async Task StartSsh()
    {
        Prerequisites.Program("/usr/sbin/sshd");

        _machine = await Workstation.StartAsync(_files.Data);
    }

    [TearDown]
    public void StopSsh() => _machine?.Dispose();

    [Test]
    public async Task A_server_that_is_down_is_skipped_and_then_tried_last()
    {
        _machine.WriteProfile(Workstation.Domain, _files.Data, $"127.0.0.1:{Alone.FreePort()}", _machine.Address);

        ProgramResult added = await _machine.RunAsync("users", "add", "alice");
        ProgramResult status = await _machine.RunAsync("status", "--json");

        Assert.That(added.ExitCode, Is.Zero, string.Concat(added.Errors));
        Assert.That(added.Output, Has.Some.Contains("alice"));
        Assert.That(added.Errors.Single(), Does.StartWith("nexaloak: using n2 instead of n1. Cannot reach").And.Contain("firewall"));
        Assert.That(status.Errors, Is.Empty);
        Assert.That(status.Output, Has.Some.Contains("\"role\": \"leader\""));
    }

    [Test]
    public async Task The_only_server_is_found_in_DNS_and_keeps_its_ssh_settings_while_a_stranger_has_its_old_address()
    {
        File.AppendAllText(_machine.PathOf("config"), $"StrictHostKeyChecking no\nHost {OldAddress}\nPort {_machine.Port}\n");
        _machine.WriteProfile(Workstation.Domain, _files.Data, OldAddress);
        _machine.Trust(Workstation.HostKey, OldAddress);
        await _machine.StartStrangerAsync(OldAddress, Workstation.KeyOf(3));

        ProgramResult first = await _machine.RunAsync("status");
        ProgramResult second = await _machine.RunAsync("status");

        Assert.That(first.Errors.Single(), Does.Contain($"n1 has moved from {OldAddress} to 127.0.0.1"));
        Assert.That((first.ExitCode, second.ExitCode, second.ErrorText), Is.EqualTo((0, 0, "")));
        Assert.That(File.ReadAllText(_machine.PathOf("known_hosts")), Does.Contain($"[127.0.0.1]:{_machine.Port} ssh-"));
        Assert.That(_machine.PathOf("stranger/visited"), Does.Not.Exist);
    }

    [Test]
    public async Task An_address_in_DNS_needs_the_host_key_of_the_server_whatever_ssh_trusts_there()
    {
        _machine.WriteProfile(Workstation.Domain, _files.Data, $"{OldAddress}:{_machine.Port}");
        File.AppendAllText(_machine.PathOf("config"), "StrictHostKeyChecking no\n");
        File.AppendAllText(_machine.PathOf("known_hosts"), $"[{OldAddress}]:{_machine.Port} {Workstation.KeyOf(3).PublicLine}\n");

        await AssertRefusedAsync($"Cannot reach {OldAddress}", "'nexaloak up USER@ADDRESS");
    }

    [Test]
    public async Task A_host_key_in_the_profile_overrides_known_hosts()
    {
        _machine.Write(
            $"nexaloak/profiles/{Workstation.Domain}.json",
            $$"""{ "servers": [{ "name": "n1", "ssh": "{{_machine.Address}}", "hostKeys": ["{{Workstation.KeyOf(3).PublicLine}}"] }] }"""
        );

        await AssertRefusedAsync("does not have the SSH host key in the fleet profile", "'nexaloak up USER@ADDRESS");
    }

    [Test]
    public async Task A_changed_host_key_is_refused_whatever_the_ssh_config_allows()
    {
        File.AppendAllText(_machine.PathOf("config"), "StrictHostKeyChecking no\n");
        _machine.Trust(Workstation.KeyOf(3));

        await AssertRefusedAsync("has changed to SHA256:", $"ssh-keygen -f \"{_machine.PathOf("known_hosts")}\" -R \"[127.0.0.1]:");
    }

    [Test]
    public async Task An_unknown_host_key_is_refused_without_a_terminal()
    {
        _machine.Write("known_hosts", "");

        await AssertRefusedAsync("is unknown", $"Run 'ssh -p {_machine.Port} 127.0.0.1' once");
        Assert.That(File.ReadAllText(_machine.PathOf("known_hosts")), Is.Empty);
    }

    [Test]
    public async Task A_terminal_confirms_the_host_key_and_takes_the_sudo_password_unseen()
    {
        _machine.Write("known_hosts", "");
        RequireSudo();

        ProgramResult result = await _machine.RunOnTerminalAsync(
            "users add bob",
            ("continue connecting", "yes"),
            ("sudo password for", "mistyped"),
            ("Wrong password", Password)
        );

        string screen = string.Join('\n', result.Output);
        Assert.That(result.ExitCode, Is.Zero, screen);
        Assert.That(screen, Does.Contain("SHA256:").And.Contain("bob").And.Not.Contain(Password).And.Not.Contain("mistyped"));
    }

    [Test]
    public async Task A_terminal_is_asked_before_links_stop_working(
        [Values("rotate-links", "renew", "remove")] string verb,
        [Values("", "y")] string answer
    )
    {
        string name = $"asked-{verb}{answer}";
        ProgramResult added = await _machine.RunAsync([], "users", "add", name, "--json");
        string uuid = Regex.Match(string.Concat(added.Output), "[0-9a-f-]{36}").Value;

        ProgramResult result = await _machine.RunOnTerminalAsync($"users {verb} {name}", ("[y/N]", answer));

        Assert.That(result.Output, Has.Some.Contains("[y/N]"));
        string shown = string.Concat((await _machine.RunAsync([], "users", "show", name, "--json")).Output);
        Assert.That(shown, answer == "y" ? Does.Not.Contain(uuid) : Does.Contain(uuid));
    }

    [Test]
    public async Task A_server_that_was_removed_elsewhere_is_forgotten_by_the_advised_command()
    {
        _machine.WriteProfile(Workstation.Domain, _files.Data, _machine.Address, $"127.0.0.1:{Alone.FreePort()}");
        string profile = Directory.GetFiles(_machine.PathOf(""), $"{Workstation.Domain}.json", SearchOption.AllDirectories).Single();
        await File.WriteAllTextAsync(Path.ChangeExtension(profile, "last"), "n2");

        Assert.That((await _machine.RunAsync([], "alerts", "history")).ErrorText, Does.Contain("'nexaloak servers remove n2 --seized'"));
        (await _machine.RunAsync([], "servers", "remove", "n2", "--seized")).Require("following the advice");

        Assert.That(await File.ReadAllTextAsync(profile), Does.Contain("\"n1\"").And.Not.Contain("\"n2\""));
    }

    [Test]
    public async Task Without_a_terminal_the_sudo_password_comes_from_askpass()
    {
        RequireSudo();
        await AssertRefusedAsync("needs a password", "SSH_ASKPASS");

        _machine.WriteScript("askpass", $"echo \"$1\" >>'{_machine.PathOf("prompts")}'; echo '{Password}'");
        ProgramResult result = await _machine.RunAsync([$"SSH_ASKPASS={_machine.PathOf("askpass")}"], "users", "add", "carol");

        Assert.That(result.ExitCode, Is.Zero, string.Concat(result.Errors));
        Assert.That(File.ReadAllLines(_machine.PathOf("prompts")), Is.EqualTo([$"sudo password for {_machine.Address}: "]));
    }

    [Test]
    public async Task A_wrong_key_is_explained()
    {
        _machine.Write("key", Workstation.KeyOf(3).ToPrivateText());

        await AssertRefusedAsync("was refused", "ssh-agent");
    }

    [Test]
    public async Task A_stopped_node_is_explained()
    {
        _machine.WriteProfile(Workstation.Domain, _machine.PathOf("it's empty"), _machine.Address);

        await AssertRefusedAsync("it's empty/operator.sock: No such file", "systemctl start nexaloak");
    }

    [Test]
    public async Task Several_fleets_need_a_choice_and_a_named_node_needs_none()
    {
        _machine.WriteProfile("other.example.com", _files.Data);

        await AssertRefusedAsync("NEXALOAK_FLEET", "localhost, other.example.com");
        Assert.That((await _machine.RunAsync([$"NEXALOAK_FLEET={Workstation.Domain}"], "status")).ExitCode, Is.Zero);
        Assert.That((await _machine.RunAsync("status", "--config", _files.Config)).ExitCode, Is.Zero);
    }

    [Test]
    public async Task The_removal_of_a_compromised_server_is_not_sent_to_it()
    {
        ProgramResult result = await _machine.RunAsync("remove", "n1", "--seized");

        Assert.That(result.Errors.Single(), Does.Contain("lists no server to use"));
    }

    [TestCase("--json")]
    [TestCase("")] // An earlier version refuses --json.
    public async Task The_dashboard_tunnel_works_and_ends_with_a_killed_process(string option)
    {
        string nexaloak = string.Join(' ', ProgramRun.Nexaloak.Select(SshSession.Quote));
        string path = SshSession.Quote(Environment.GetEnvironmentVariable("PATH")!);
        string guard = $"[ \"$2\" = '{option}' ] || exit 2";
        _machine.WriteScript("server/bin/nexaloak", $"{guard}; PATH={path} exec {nexaloak} \"$@\" --config '{_files.Config}'");
        using ProgramRun run = _machine.Start([], "dashboard");
        await Eventually.Holds(() => run.HasExited || run.Output.Count == 3, "the link is printed");
        Assert.That(run.Errors, Is.Empty);
        var link = new Uri(Regex.Match(run.Text, @"http://127\.0\.0\.1:\d+/#log-in/\S+").Value);
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.That(await browser.GetStringAsync(link), Does.Contain("<html"));
        Assert.That(_machine.SshProcesses(), Is.Not.Empty);

        await run.TerminateAsync("KILL");

        await Eventually.Holds(() => _machine.SshProcesses().Count == 0, "ssh ends although the browser is still connected");
    }

    private void RequireSudo()
    {
        _machine.WriteScript("server/bin/id", "echo 1000");
        _machine.WriteScript("server/bin/sudo", Sudo);
    }

    private async Task AssertRefusedAsync(string cause, string remedy)
    {
        ProgramResult result = await _machine.RunAsync("status");
        Assert.That((result.ExitCode, result.Output.Count), Is.EqualTo((1, 0)));
        Assert.That(result.Errors.Single(), Does.Contain(cause).And.Contain(remedy));
    }
}
