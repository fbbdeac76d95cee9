using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Gives the programs in the data plane, which has a user of its own, the <see cref="ProgramFiles"/> that they need. Each starts with a
/// copy of its config in which the paths are replaced, so the node's own files are the same with any data plane. Thread-safe.
/// </summary>
/// <param name="root">Has the directory "files", which only the node writes, and "sockets", which the data plane writes too.</param>
/// <param name="access">The data plane's group.</param>
/// <param name="time">The clock.</param>
[UnsupportedOSPlatform("windows")]
internal sealed class SharedFiles(string root, GroupAccess access, TimeProvider time) : ISharedFiles
{
    private const UnixFileMode ReadWrite = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    // Only the data plane's group can enter "files", so these modes reach nobody else.
    private const UnixFileMode CopyMode = (UnixFileMode)0b110_100_100;
    private const UnixFileMode DirectoryMode = (UnixFileMode)0b111_101_101;

    // A program reads its config once. With many users, the copy would take much memory.
    private static readonly TimeSpan ConfigLifetime = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly string _files = Path.Combine(root, "files");

    /// <inheritdoc/>
    public string Share(string program, ProgramFiles files)
    {
        lock (_gate)
        {
            Withdraw(program);
            Dictionary<string, string> moved = files.Copied.Distinct().ToDictionary(path => path, path => CopyOf(program, path));
            foreach (string socket in files.OwnSockets.Where(TryLink).Concat(files.PeerSockets))
            {
                moved[socket] = PlaceOf(socket);
            }

            PrivateFile.Replace(ListOf(program), files.ToJson());
            if (Update(program, files) is [var unreadable, ..])
            {
                throw new OperatorException(
                    $"The node cannot read {unreadable}. Run 'chown {Environment.UserName} {unreadable}', also after each renewal, "
                        + "and check that this user can enter the directory."
                );
            }

            Write(CopyOf(program, files.Config), content => Translate(files.Config, content, moved));
            return CopyOf(program, files.Config);
        }
    }

    /// <inheritdoc/>
    public void Refresh()
    {
        lock (_gate)
        {
            foreach (string list in Directory.GetFiles(_files, "*.json"))
            {
                (string program, var files) = (Path.GetFileNameWithoutExtension(list), ProgramFiles.Parse(File.ReadAllText(list)));
                Update(program, files);
                var config = new FileInfo(CopyOf(program, files.Config));
                if (config.Exists && time.GetUtcNow() - config.LastWriteTimeUtc > ConfigLifetime)
                {
                    config.Delete();
                }
            }
        }
    }

    /// <inheritdoc/>
    public string WithOriginalPaths(string program, string output) => output.Replace(CopyOf(program, "/"), "/", StringComparison.Ordinal);

    /// <inheritdoc/>
    public void Withdraw(string program)
    {
        lock (_gate)
        {
            File.Delete(ListOf(program));
            if (Path.Combine(_files, program) is var copies && Directory.Exists(copies))
            {
                Directory.Delete(copies, recursive: true);
            }
        }
    }

    // A path is a whole JSON string, the part of one before a socket's mode, or a word in HAProxy's config.
    private static void Translate(string config, Stream target, Dictionary<string, string> moved)
    {
        (string Old, string New)[] texts =
        [
            .. moved.SelectMany(path =>
                ((string[])["\"{0}\"", "\"{0},", " {0} "]).Select(form => (With(form, path.Key), With(form, path.Value)))
            ),
        ];
        using var writer = new StreamWriter(target, leaveOpen: true);
        foreach (string line in File.ReadLines(config))
        {
            writer.WriteLine(
                line.Contains('/', StringComparison.Ordinal)
                    ? texts.Aggregate(line, (text, path) => text.Replace(path.Old, path.New, StringComparison.Ordinal))
                    : line
            );
        }

        static string With(string form, string path) => form.Replace("{0}", path, StringComparison.Ordinal);
    }

    private static void Write(string file, Action<Stream> write)
    {
        CreateDirectory(Path.GetDirectoryName(file)!);
        using AtomicFile draft = AtomicFile.For(file);
        write(draft.Content);
        File.SetUnixFileMode(draft.Content.SafeFileHandle, CopyMode);
        draft.Commit(file);
    }

    private static void CreateDirectory(string directory)
    {
        if (!Directory.Exists(directory))
        {
            CreateDirectory(Path.GetDirectoryName(directory)!);
            Directory.CreateDirectory(directory).UnixFileMode = DirectoryMode;
        }
    }

    /// <returns>False if the original cannot be read. A running program then keeps its copy.</returns>
    private static bool TryUpdateCopy(string original, string copy)
    {
        byte[]? content;
        try
        {
            content = Directory.Exists(original) ? null : File.ReadAllBytes(original);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            content = null;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }

        if (content is null && File.Exists(copy))
        {
            File.Delete(copy);
        }
        else if (content is not null && !(File.Exists(copy) && File.ReadAllBytes(copy).SequenceEqual(content)))
        {
            Write(copy, target => target.Write(content));
        }

        return true;
    }

    // The program may not create files beside it, so the node does, also after a rotation.
    private static void CreateLog(string file)
    {
        try
        {
            PrivateFile.Open(file, FileMode.CreateNew).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It exists, or only the data plane may write there. The log's writer reports any other cause.
        }
    }

    /// <returns>The files that the node cannot read.</returns>
    private string[] Update(string program, ProgramFiles files)
    {
        string[] unreadable = Array.FindAll(files.Copied, path => !TryUpdateCopy(path, CopyOf(program, path)));
        Array.ForEach(files.Logs, CreateLog);
        Array.ForEach([.. files.Logs, .. files.OutsideSockets], path => access.Grant(path, ReadWrite));
        Array.ForEach(files.Readable, path => access.Grant(path, UnixFileMode.OtherRead | UnixFileMode.OtherExecute));
        return unreadable;
    }

    /// <summary>Makes a socket's usual path lead to the shared directory, unless the program can use that path itself.</summary>
    private bool TryLink(string socket)
    {
        try
        {
            if (!StaleSocket.TryDelete(socket) || File.GetUnixFileMode(Path.GetDirectoryName(socket)!).HasFlag(UnixFileMode.OtherWrite))
            {
                // It may be left from a program that ran as the node's user.
                StaleSocket.TryDelete($"{socket}.lock");
                return false;
            }

            File.Delete(PlaceOf(socket));
            File.CreateSymbolicLink(socket, PlaceOf(socket));
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The directory is not the node's. If it is not the data plane's either, the program says so.
            return false;
        }
    }

    private string ListOf(string program) => Path.Combine(_files, $"{program}.json");

    private string CopyOf(string program, string path) => Path.Join(_files, program, Path.GetFullPath(path));

    private string PlaceOf(string socket) =>
        Path.Combine(
            root,
            DataPlaneUser.Sockets,
            $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(socket)))[..16]}.sock"
        );
}
