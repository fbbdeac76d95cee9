using System.Diagnostics;

namespace NexaLoak.Tests.Support;

/// <summary>A directory that goes away with the test.</summary>
internal sealed class TempDirectory : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("nexaloak-storage-").FullName;

    /// <summary>Retries, because the children of a killed process may create files for a moment longer.</summary>
    public static void Delete(string path)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                Directory.Delete(path, recursive: true);
                return;
            }
            catch (IOException) when (Directory.Exists(path) && Stopwatch.GetElapsedTime(began) < Eventually.Limit)
            {
                Thread.Sleep(50);
            }
        }
    }

    /// <summary>Copies the files of one directory into a new one, and returns that.</summary>
    public static string Copy(string from, string to, string except = "")
    {
        Directory.CreateDirectory(to);
        foreach (FileInfo file in new DirectoryInfo(from).EnumerateFiles().Where(file => file.Name != except))
        {
            file.CopyTo(System.IO.Path.Combine(to, file.Name));
        }

        return to;
    }

    public void Dispose() => Delete(Path);
}
