using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Configuration;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Files are replaced in one step, and a failed fsync is an error.</summary>
[SupportedOSPlatform("linux")]
public sealed class AtomicFileTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    [Test]
    public void The_old_content_stays_until_the_commit([Values] bool isCommitted)
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "file");
        File.WriteAllText(file, "old");

        using (AtomicFile draft = AtomicFile.For(file))
        {
            draft.Content.Write("new"u8);
            Assert.That(File.ReadAllText(file), Is.EqualTo("old"));
            if (isCommitted)
            {
                draft.Commit(file);
            }
        }

        Assert.That(File.ReadAllText(file), Is.EqualTo(isCommitted ? "new" : "old"));
        Assert.That(Directory.GetFiles(folder.Path), Is.EqualTo([file]));
    }

    [Test]
    public void A_leftover_draft_passes_on_neither_its_content_nor_its_mode()
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "file");
        File.WriteAllText($"{file}.new", "left by a crash");
        File.SetUnixFileMode($"{file}.new", OwnerOnly | UnixFileMode.OtherRead);

        PrivateFile.Replace(file, "key");

        Assert.That((File.ReadAllText(file), File.GetUnixFileMode(file)), Is.EqualTo(("key", OwnerOnly)));
    }

    [Test]
    public void A_copy_of_a_program_is_executable()
    {
        using var folder = new TempDirectory();
        string program = Path.Combine(folder.Path, "program"),
            copy = Path.Combine(folder.Path, "copy");
        File.WriteAllText(program, "code");
        File.SetUnixFileMode(program, OwnerOnly | UnixFileMode.UserExecute);

        AtomicFile.Copy(program, copy);

        Assert.That((File.ReadAllText(copy), File.GetUnixFileMode(copy)), Is.EqualTo(("code", OwnerOnly | UnixFileMode.UserExecute)));
    }

    [Test]
    [Slow]
    public async Task A_failed_sync_of_a_new_file_or_of_its_directory_fails_the_command([Values] bool isDirectory)
    {
        using var folder = new TempDirectory();
        string key = Path.Combine(folder.Path, "backup.key");

        string errors = await FailAsync(folder, ["-P", isDirectory ? folder.Path : key], "snapshot", "key", key);

        Assert.That(errors, Does.Contain($"Failed to sync {(isDirectory ? folder.Path : key)} to disk"));
    }

    [Test]
    [Slow]
    public async Task A_failed_sync_of_a_draft_fails_the_command()
    {
        using var folder = new TempDirectory();
        string fleet = Path.Combine(folder.Path, "fleet");

        string errors = await FailAsync(
            folder,
            [],
            ["init", "--out", fleet, .. "--nodes n1=127.0.0.1 --zone example.com --domain vpn.example.com".Split(' ')]
        );

        Assert.That(errors, Does.Contain(".new to disk"));
        Assert.That(fleet, Does.Not.Exist);
    }

    [Test]
    public void No_code_relies_on_the_unchecked_sync_of_dotnet()
    {
        string root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");
        string[] calls = ["Flush(true", "Flush(flushToDisk", "FlushToDisk("];
        Assert.That(
            Directory
                .EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
                .Where(file => calls.Any(File.ReadAllText(file).Contains))
                .Select(Path.GetFileName),
            Is.EqualTo([$"{nameof(DiskSync)}.cs"])
        );
    }

    // Runs the program with every fsync failing, or those that the filter selects, and returns its errors.
    private static async Task<string> FailAsync(TempDirectory folder, string[] filter, params string[] arguments)
    {
        IReadOnlyList<string> strace = Strace.Running(folder.Path, ["-e", "trace=fsync", "-e", "inject=fsync:error=EIO", .. filter]);
        ProgramResult result = await ProgramRun.RunCommandAsync([.. strace, .. ProgramRun.Nexaloak, .. arguments]);
        Assert.That(result.ExitCode, Is.EqualTo(1));
        return string.Join('\n', result.Errors);
    }
}
