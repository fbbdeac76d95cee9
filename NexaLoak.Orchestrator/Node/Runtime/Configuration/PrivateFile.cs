using System.Text;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Writes files that hold what only their owner may read.</summary>
internal static class PrivateFile
{
    /// <summary>Writes a file that must not be there yet.</summary>
    /// <exception cref="IOException">It is.</exception>
    public static void Create(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text), FileMode.CreateNew);

    /// <summary>Writes a scratch file or an empty marker in place. Anything that must survive a crash needs <c>Replace</c>.</summary>
    public static void Write(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text), FileMode.Create);

    /// <summary>Appends to a log file, without waiting for the disk.</summary>
    public static void Append(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text), FileMode.Append);

    /// <summary>Makes a folder that only its owner may open, unless it is there.</summary>
    public static void CreateFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    /// <summary>Puts a file in the place of another in one step: whoever reads it, also after a power cut, finds either as a whole.</summary>
    public static void Replace(string file, ReadOnlySpan<byte> content)
    {
        using AtomicFile draft = AtomicFile.For(file);
        draft.Content.Write(content);
        draft.Commit(file);
    }

    /// <summary>The same for content that is too large to hold in memory. The stream is unbuffered.</summary>
    public static void Replace(string file, Action<Stream> write)
    {
        using AtomicFile draft = AtomicFile.For(file);
        write(draft.Content);
        draft.Commit(file);
    }

    /// <summary>The same for a text.</summary>
    public static void Replace(string file, string text) => Replace(file, Encoding.UTF8.GetBytes(text));

    /// <summary>Opens a file for unbuffered writing. If that creates it, only its owner may read it.</summary>
    public static FileStream Open(string file, FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(file, options);
    }

    private static void Write(string file, ReadOnlySpan<byte> content, FileMode mode)
    {
        using FileStream stream = Open(file, mode);
        stream.Write(content);
        if (mode is not FileMode.Append)
        {
            DiskSync.SyncFile(stream);
        }

        if (mode is FileMode.CreateNew)
        {
            DiskSync.SyncDirectoryOf(file);
        }
    }
}
