using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>Commands over a real SSH login leave a current backup on the operator's machine.</summary>
[Platform("Linux")]
[UnsupportedOSPlatform("windows")]
[Long]
internal sealed class BackupKeepingTests
{
    private const string Folder = $"nexaloak/backups/{Workstation.Domain}";

    private EmbeddedFleet _fleet = null!;
    private Workstation _machine = null!;
    private RecoveryFile _keys = null!;

    [SetUp]
    public async Task Start()
    {
        Prerequisites.Program("/usr/sbin/sshd");
        _fleet = await EmbeddedFleet.StartAsync(1);
        _machine = await Workstation.StartAsync(_fleet.Files.Data);
        _keys = RecoveryFile.Parse((string)(await _fleet.Connect().V2Async("POST", "backup/key")).Json["key"]!);
    }

    [TearDown]
    public async Task Stop()
    {
        _machine?.Dispose();
        if (_fleet is not null)
        {
            await _fleet.DisposeAsync();
        }
    }

    [Test]
    public async Task A_command_ends_before_the_download_which_needs_no_second_login_or_password()
    {
        // Each use of sudo needs the password.
        _machine.WriteScript("server/bin/id", $"echo login >>'{_machine.PathOf("asked")}'; echo 1000");
        _machine.WriteScript(
            "server/bin/sudo",
            """
            [ "$2" = -S ] || { echo 'a password is required' >&2; exit 1; }
            read -r word && [ "$word" = secret ] && shift 5 && exec "$@"
            """
        );
        _machine.WriteScript("askpass", $"echo password >>'{_machine.PathOf("asked")}'; echo secret");
        string[] environment = [$"SSH_ASKPASS={_machine.PathOf("askpass")}"];

        // While the test holds this lock, no download can even begin.
        using (new FileStream(ProfileFile("backup-running"), FileMode.Create, FileAccess.Write, FileShare.None))
        {
            foreach (string name in (string[])["ada", "bob", "eve"])
            {
                ProgramResult added = await _machine.RunAsync(environment, "users", "add", name);
                Assert.That((added.ExitCode, added.ErrorText), Is.EqualTo((0, "")));
            }

            Assert.That(SavedUsers(), Is.Empty);
        }

        await Eventually.Holds(() => _fleet.State.BackupCopies.UnsavedSinceUnixMs == 0, "the fleet has heard of the copy");
        Assert.That(SavedUsers(), Is.EqualTo(["ada", "bob", "eve"]));
        Assert.That(File.ReadAllLines(_machine.PathOf("asked")), Has.Length.EqualTo(6), "one login and one password for each command");
        await Eventually.Holds(() => _machine.SshProcesses().Count == 0, "the logins end with the download");
    }

    [Test]
    public async Task A_failure_leaves_the_command_alone_and_the_status_reports_it_until_a_later_one_fetches_what_a_bot_has_sold()
    {
        _machine.Write(Folder, "a file in the directory's place");
        ProgramResult added = await _machine.RunAsync("users", "add", "ada");
        Assert.That((added.ExitCode, added.ErrorText), Is.EqualTo((0, "")));
        await Eventually.Holds(() => File.Exists(ProfileFile("backup-error")), "the download has failed");

        ProgramResult status = await _machine.RunAsync("status");
        Assert.That(status.ExitCode, Is.Zero);
        Assert.That(status.ErrorText, Does.Contain($"The backup in {_machine.PathOf(Folder)} was not updated"));
        Assert.That(status.Text, Does.Contain("exist only on n1"));

        File.Delete(_machine.PathOf(Folder));
        await _fleet.Connect().V2Async("POST", "users", """{ "name": "sold" }""");
        await _machine.RunAsync("users", "list");
        await Eventually.Holds(() => _machine.SshProcesses().Count == 0, "the download has ended");
        Assert.That(SavedUsers(), Is.EqualTo(["ada", "sold"]));
        status = await _machine.RunAsync("status");
        Assert.That(status.ErrorText, Is.Empty);
        Assert.That(status.Text, Does.Contain("with all changes").And.Not.Contain("exist only"));
        await Eventually.Holds(() => _machine.SshProcesses().Count == 0, "nothing is left running");
    }

    [Test]
    public async Task A_backup_that_is_saved_on_the_server_itself_protects_nothing()
    {
        (await ProgramRun.RunAsync("backup", "save", _machine.PathOf("a.backup"), "--config", _fleet.Files.Config)).Require("saving");

        Assert.That(_fleet.State.BackupCopies.CopiedUnixMs, Is.Zero);
    }

    private string ProfileFile(string extension) => _machine.PathOf($"nexaloak/profiles/{Workstation.Domain}.{extension}");

    private string[] SavedUsers() =>
        [.. NewestBackup.In([_machine.PathOf(Folder)], _keys, "--key", Assert.Fail)?.Backup.Fleet.Users.Users.Keys ?? []];
}
