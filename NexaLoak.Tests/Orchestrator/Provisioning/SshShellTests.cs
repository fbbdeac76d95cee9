using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Shell;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Shells on a real OpenSSH server.</summary>
[Parallelizable(ParallelScope.Self)]
[Long]
public sealed class SshShellTests
{
    private static readonly SshKey HostKey = Key(1);
    private static readonly SshKey OwnKey = Key(2);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly ChildLauncher _launcher = new();
    private readonly TempDirectory _folder = new();
    private readonly IPEndPoint _place = new(IPAddress.Loopback, Alone.FreePort());

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        Prerequisites.Program("/usr/sbin/sshd");

        await SshServer.StartAsync(_launcher, _place, _folder.Path, HostKey.ToPrivateText(), OwnKey.PublicLine);
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    await using IServerShell shell = await ConnectAsync();
                    return true;
                }
                catch (ShellException)
                {
                    return false;
                }
            },
            "sshd lets us in");
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _launcher.Dispose();
        _folder.Dispose();
    }

    [Test]
    public async Task A_command_reads_its_input_and_tells_its_output_and_exit_code()
    {
        await using IServerShell shell = await ConnectAsync();
        var lines = new List<string>();
        var output = new OutputLines(lines.Add);
        using var input = new MemoryStream(Encoding.UTF8.GetBytes("echo \"hello from $HOME\"; echo 'ä and' >&2; exit 3\n"));

        int code = await shell.RunAsync("bash -seu 2>&1", input, output.Add, Limit, default);
        output.Flush();

        Assert.That(code, Is.EqualTo(3));
        Assert.That(lines, Is.EqualTo([$"hello from {_folder.Path}", "ä and"]));
    }

    [Test]
    public async Task A_large_file_arrives_whole()
    {
        byte[] content = new byte[20 << 20];
        new Random(1).NextBytes(content);
        await using IServerShell shell = await ConnectAsync();
        using var input = new MemoryStream(content);

        Assert.That(await shell.RunAsync("sh -c 'umask 077; cat > \"$HOME/file\"'", input, _ => { }, Limit, default), Is.Zero);

        Assert.That((await File.ReadAllBytesAsync(Path.Combine(_folder.Path, "file"))).AsSpan().SequenceEqual(content), Is.True);
        var mode = new List<string>();
        await shell.RunAsync("stat -c %a \"$HOME/file\"", Stream.Null, new OutputLines(mode.Add).Add, Limit, default);
        Assert.That(mode, Is.EqualTo(["600"]));
    }

    [Test]
    public async Task The_server_ends_what_takes_too_long()
    {
        await using IServerShell shell = await ConnectAsync();

        Assert.That(await shell.RunAsync("sleep 600", Stream.Null, _ => { }, TimeSpan.FromSeconds(1), default), Is.EqualTo(124));
    }

    [Test]
    public async Task The_line_is_measured()
    {
        await using IServerShell shell = await ConnectAsync();

        LineQuality quality = await LineTest.RunAsync(shell, default);

        Assert.That(quality.Megabits, Is.Positive);
        Assert.That(quality.Loss, Is.InRange(0, 1));
        Assert.That(quality.Latency, Is.GreaterThan(TimeSpan.Zero));
    }

    [Test]
    public void A_server_with_another_key_is_told_nothing() => Assert.That(
        async () => await new SshShells().ConnectAsync(_place, Environment.UserName, Key(3), OwnKey, default),
            Throws.TypeOf<ShellException>().With.Message.Contains("a different SSH host key"));

    [Test]
    public void A_key_that_was_not_let_in_stays_outside() => Assert.That(
        async () => await new SshShells().ConnectAsync(_place, Environment.UserName, HostKey, Key(3), default), Throws.TypeOf<ShellException>());

    [Test]
    public async Task OpenSSH_reads_the_keys()
    {
        string file = Path.Combine(_folder.Path, "key");
        PrivateFile.Write(file, OwnKey.ToPrivateText());
        ProgramResult result = await ProgramRun.RunCommandAsync(["ssh-keygen", "-y", "-f", file]);

        Assert.That(result.Output.Single(), Is.EqualTo(OwnKey.PublicLine));
    }

    private static SshKey Key(byte seed) => new([.. Enumerable.Repeat(seed, 32)]);

    private Task<IServerShell> ConnectAsync() => new SshShells().ConnectAsync(_place, Environment.UserName, HostKey, OwnKey, default);
}
