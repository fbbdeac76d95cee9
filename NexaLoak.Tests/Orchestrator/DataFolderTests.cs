using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Who can read the log, which holds the passwords of the VPN's users.</summary>
[Platform("Linux")]
[UnsupportedOSPlatform("windows")]
[Parallelizable]
[Slow]
public sealed class DataFolderTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Open = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    [Test]
    [Long]
    public async Task A_node_keeps_its_data_to_itself_and_closes_a_log_that_was_left_open()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        await RunAsync(files);
        Assert.That(File.GetUnixFileMode(files.Data), Is.EqualTo(OwnerOnly));

        string log = Path.Combine(files.Data, "raft");
        File.SetUnixFileMode(log, Open);
        await RunAsync(files);
        Assert.That(File.GetUnixFileMode(log), Is.EqualTo(OwnerOnly));
    }

    [Test]
    public void A_link_is_left_as_it_is_and_named()
    {
        using var files = new FleetFiles();
        string log = Path.Combine(files.Data, "raft");
        string elsewhere = Directory.CreateDirectory(Path.Combine(files.Root, "elsewhere"), Open).FullName;
        Directory.CreateDirectory(files.Data);
        Directory.CreateSymbolicLink(log, elsewhere);
        using var lines = new LogSink();

        DataFolder.Close(files.Data, log, lines.CreateLogger("data"));
        Assert.That(File.GetUnixFileMode(elsewhere), Is.EqualTo(Open));
        Assert.That(lines.Warnings.Single(),
            Does.Contain($"a symbolic link to {elsewhere}").And.EndWith($"Run 'chmod 700 {log}' as its owner."));

        File.SetUnixFileMode(elsewhere, OwnerOnly);
        DataFolder.Close(files.Data, log, lines.CreateLogger("data"));
        Assert.That(lines.Warnings.Count(), Is.EqualTo(1), "once it is closed there is nothing to say");
    }

    private static async Task RunAsync(FleetFiles files)
    {
        using ProgramRun run = files.Serve();
        await files.WaitForLeaderAsync();
        Assert.That(await run.TerminateAsync(), Is.Zero, run.ErrorText);
    }
}
