using Microsoft.Win32.SafeHandles;
using NUnit.Framework;
using Raft.Storage.Faster;
using Raft.Storage.Faster.Inspection;

namespace NexaLoak.Tests.Storage;

/// <summary>
/// One process has a folder, whatever the environment of .NET says: with the variable of <see cref="WithoutLocks"/> the runtime takes no lock of its own.
/// </summary>
[TestFixture]
[Platform("Linux")]
public sealed class DirectoryLockTests
{
    private static readonly string[] WithoutLocks = ["env", "DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1"];

    private TempDirectory _directory = null!;

    private string Folder => Path.Combine(_directory.Path, "node");

    [SetUp]
    public void CreateDirectory() => _directory = new TempDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Two_processes_never_write_to_one_folder()
    {
        using ProgramRun first = await WritingAsync();
        Assert.That(await RefusalAsync(WithoutLocks), Does.Contain($"Cannot lock the storage directory {Folder}: process {first.Pid} "));
        Assert.That(
            () => FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(Folder)),
            Throws.TypeOf<StorageOpenException>().With.Message.Contains($"process {first.Pid} "));
        first.Kill();

        await FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(Folder)).DisposeAsync();
    }

    /// <summary>Descriptors below the lock's own close while the process is searched for it.</summary>
    [Test]
    [Long]
    public async Task A_busy_process_is_named_too()
    {
        string other = Path.Combine(_directory.Path, "other");
        SafeFileHandle[] below = [.. Enumerable.Range(0, 16).Select(_ => File.OpenHandle(other, FileMode.OpenOrCreate))];
        await using FasterRaftStorage node = FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(Folder));
        Array.ForEach(below, handle => handle.Dispose());
        using var stop = new CancellationTokenSource();
        Task busy = Task.Run(() =>
        {
            while (!stop.IsCancellationRequested)
            {
                using SafeFileHandle brief = File.OpenHandle(other);
            }
        });
        try
        {
            for (int search = 0; search < 100; search++)
            {
                Assert.That(InspectionRefusal(), Does.StartWith($"{Folder} is in use by process {Environment.ProcessId} "));
            }
        }
        finally
        {
            await stop.CancelAsync();
            await busy;
        }
    }

    [Test]
    public async Task Nobody_looks_into_a_folder_on_which_a_node_runs()
    {
        using ProgramRun node = await WritingAsync();
        using ProgramRun look = ProgramRun.StartCommand(
            [.. WithoutLocks, "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "raft-jepsen.dll"), "storage", "verify", Folder]);
        ProgramResult result = await look.WaitAsync();
        Assert.That((result.ExitCode, string.Join('\n', result.Output.Concat(result.Errors))), Is.EqualTo((2, $"raft-jepsen: {InspectionRefusal()}")));
        Assert.That(InspectionRefusal(), Does.StartWith($"{Folder} is in use by process {node.Pid} "));
    }

    [Test]
    public async Task No_node_starts_on_a_folder_that_somebody_looks_into()
    {
        await FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(Folder)).DisposeAsync();
        using FasterStorageInspection one = FasterStorageInspection.Open(Folder);
        using FasterStorageInspection another = FasterStorageInspection.Open(Folder);
        Assert.That(await RefusalAsync(WithoutLocks), Does.Contain("Cannot lock the storage directory"));
    }

    /// <summary>The lock of a program that leaves all to .NET, as version 0893640 does.</summary>
    [Test]
    public async Task The_lock_is_the_one_that_DotNET_takes()
    {
        await FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(Folder)).DisposeAsync();
        using SafeFileHandle held = File.OpenHandle(Path.Combine(Folder, "lock"), FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        Assert.That(await RefusalAsync(WithoutLocks), Does.Contain("Cannot lock the storage directory"));
    }

    [Test]
    public async Task A_file_system_without_locks_is_refused()
    {
        IReadOnlyList<string> strace = Strace.Running(_directory.Path, ["-e", "trace=flock", "-e", "inject=flock:error=ENOLCK"]);
        Assert.That(await RefusalAsync(strace), Does.Contain($"Cannot lock {Path.Combine(Folder, "lock")}: No locks available.").And.Contain("local disk"));
    }

    private string InspectionRefusal() => Assert.Throws<StorageOpenException>(() => FasterStorageInspection.Open(Folder).Dispose())!.Message;

    /// <summary>A process that has the folder, and has written to it.</summary>
    private async Task<ProgramRun> WritingAsync()
    {
        ProgramRun writer = StorageWriterProcess.Start(Folder, WithoutLocks);
        Assert.That(await writer.ReadLineAsync(), Is.Not.Null);
        return writer;
    }

    /// <summary>What a process says that must not get the folder.</summary>
    private async Task<string> RefusalAsync(IReadOnlyList<string> wrapper)
    {
        using ProgramRun process = StorageWriterProcess.Start(Folder, wrapper);
        Assert.That(await process.ReadLineAsync(), Is.Null, "it writes to the folder");
        return (await process.WaitAsync()).ErrorText;
    }
}
