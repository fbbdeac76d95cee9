using Microsoft.Win32.SafeHandles;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Detects that files were changed, replaced or deleted, or that this process can no longer read them. Follows links.</summary>
internal sealed class FileStamp(string[] paths)
{
    private readonly string[] _stamps = Array.ConvertAll(paths, Read);

    /// <summary>Whether all files are as they were when this was created.</summary>
    public bool IsCurrent => paths.Select(Read).SequenceEqual(_stamps);

    private static string Read(string path)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            UnixFileMode mode = OperatingSystem.IsWindows() ? default : File.GetUnixFileMode(file);
            return $"{RandomAccess.GetLength(file)} {File.GetLastWriteTimeUtc(file).Ticks} {mode}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }
}
