using System.Runtime.CompilerServices;
using Raft.Core.Log;
using Raft.Core.Storage.Conformance;
using Raft.Jepsen.PowerCuts;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// A process that lets a sync of a storage fail on a file system of its own, goes on with the storage when the disk is sound again, and looks for what was
/// acknowledged after an orderly unmount. It is this assembly, started once more with a variable, in a mount namespace that takes everything with it.
/// </summary>
internal static class FailedSyncProcess
{
    /// <summary>The exit code when this machine can't do it.</summary>
    public const int Unavailable = 3;

    private const string Variable = "NEXALOAK_TEST_FAILED_SYNC";
    private const int LargeEntry = 60_000;

    /// <summary>Starts it.</summary>
    /// <param name="fileSystem">Name of a <see cref="FileSystemKind"/>.</param>
    /// <param name="folder">An empty folder.</param>
    public static ProgramRun Start(string fileSystem, string folder) => ProgramRun.StartCommand(
        $"{Variable}={fileSystem}:{folder}", "unshare", "--mount", "--", "dotnet", "exec", typeof(FailedSyncProcess).Assembly.Location);

    [ModuleInitializer]
    internal static void RunWhenAsked()
    {
        if (Environment.GetEnvironmentVariable(Variable)?.Split(':', 2) is [string kind, string folder])
        {
            // Other threads can run nothing of this assembly before the initializer ends; the process lives on for this one.
            new Thread(() => Environment.Exit(Run(Enum.Parse<FileSystemKind>(kind), folder))).Start();
        }
    }

    private static int Run(FileSystemKind kind, string folder)
    {
        MountNamespace.EndWithStarter();
        try
        {
            using var disk = new LosingDisk(kind, folder);
            Play(disk).GetAwaiter().GetResult();
            return 0;
        }
        catch (UnavailableException e)
        {
            Console.WriteLine(e.Message);
            return Unavailable;
        }
        catch (Exception e)
        {
            Console.WriteLine(e);
            return 1;
        }
    }

    private static async Task Play(LosingDisk disk)
    {
        var options = new FasterStorageOptions
        {
            Directory = Path.Combine(disk.Path, "data"), PageBytes = 64 << 10, MemoryBytes = 128 << 10, SegmentBytes = 1 << 20,
        };
        Entry first = SampleData.Entry(1, 1, 1000);
        await using (var session = new StorageSession(FasterRaftStorage.Open(options)))
        {
            session.Append(first);
            disk.LoseWritesBehind(first.Payload.Span);
            session.Enqueue(SampleData.Entry(1, 2, LargeEntry));
            Console.WriteLine(session.Listener.WaitForFailure().Message);
        }

        disk.Mend();
        ulong last;
        await using (var session = new StorageSession(FasterRaftStorage.Open(options)))
        {
            last = session.Recovered.LastIndex + 1;
            session.Append(SampleData.Entry(1, last, 100));
        }

        disk.Remount();
        await using (var session = new StorageSession(FasterRaftStorage.Open(options)))
        {
            string found = SampleData.Describe(session.ReadAll(1, session.Recovered.LastIndex));
            string wanted = SampleData.Describe([first, .. last == 3 ? [SampleData.Entry(1, 2, LargeEntry)] : Array.Empty<Entry>(), SampleData.Entry(1, last, 100)]);
            if (found != wanted)
            {
                throw new InvalidDataException($"found {found} instead of {wanted}");
            }
        }
    }
}
