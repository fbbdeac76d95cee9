using System.Diagnostics;
using NUnit.Framework;
using Raft.Jepsen.PowerCuts;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// A disk that really loses writes: the kernel fails to write pages, tells so once, and takes them for written from then on. An error that is only injected into
/// the call leaves them to be written by the next sync.
/// </summary>
[TestFixture]
[Platform("Linux")]
public sealed class FailedSyncTests
{
    [TestCase("Ext4")]
    [TestCase("Xfs")]
    public void What_is_acknowledged_after_a_failed_sync_survives_the_next_mount(string fileSystem)
    {
        Prerequisites.Root();

        using var directory = new TempDirectory();
        using Process process = StartInNamespace(fileSystem, directory.Path);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd() + errors.GetAwaiter().GetResult();
        process.WaitForExit();
        Prerequisites.Require(process.ExitCode != FailedSyncProcess.Unavailable, "loop-devices", output);

        Assert.That(process.ExitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("Sync of ").And.Contain("No space left on device. Make room on the disk, then restart the node."));
    }

    private static Process StartInNamespace(string fileSystem, string folder)
    {
        try
        {
            SystemCommand.Run("unshare", "--mount", "true");
            return FailedSyncProcess.Start(fileSystem, folder);
        }
        catch (UnavailableException e)
        {
            throw Prerequisites.Missing("namespaces", e.Message);
        }
    }
}
