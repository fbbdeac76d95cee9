using NUnit.Framework;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// A disk that really loses writes: the kernel fails to write pages, tells so once, and takes them for written from then on. An error that is only injected into
/// the call leaves them to be written by the next sync.
/// </summary>
[TestFixture]
[Platform("Linux")]
[Long]
public sealed class FailedSyncTests
{
    [TestCase("Ext4")]
    [TestCase("Xfs")]
    public async Task What_is_acknowledged_after_a_failed_sync_survives_the_next_mount(string fileSystem)
    {
        Prerequisites.Root();
        ProgramResult probe = await ProgramRun.RunCommandAsync(["unshare", "--mount", "true"]);
        Prerequisites.Require(probe.ExitCode == 0, "namespaces", probe.ErrorText);

        using var directory = new TempDirectory();
        using ProgramRun run = FailedSyncProcess.Start(fileSystem, directory.Path);
        ProgramResult result = await run.WaitAsync(ProgramRun.LongLimit);
        string output = result.AllText;
        Prerequisites.Require(result.ExitCode != FailedSyncProcess.Unavailable, "loop-devices", output);

        Assert.That(result.ExitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("Sync of ").And.Contain("No space left on device. Make room on the disk, then restart the node."));
    }
}
