using System.Text;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Writes files that hold what only their owner may read.</summary>
internal static class PrivateFile
{
    /// <summary>Writes a file that is not there yet, or replaces the content of one that is.</summary>
    public static void Write(string file, ReadOnlySpan<byte> content) => Write(file, content, FileMode.Create);

    /// <summary>Writes a file that must not be there yet.</summary>
    /// <exception cref="IOException">It is.</exception>
    public static void Create(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text), FileMode.CreateNew);

    /// <summary>The same for a text.</summary>
    public static void Write(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text));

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
        string next = $"{file}.new";

        // Root also writes into the service user's directories, and must not follow a link left under this name.
        if (new FileInfo(next).LinkTarget is not null)
        {
            File.Delete(next);
        }

        Write(next, content);
        File.Move(next, file, overwrite: true);
    }

    /// <summary>The same for a text.</summary>
    public static void Replace(string file, string text) => Replace(file, Encoding.UTF8.GetBytes(text));

    private static void Write(string file, ReadOnlySpan<byte> content, FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var stream = new FileStream(file, options);
        stream.Write(content);
        stream.Flush(flushToDisk: mode is not FileMode.Append);
    }
}
