using System.Globalization;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Keeps what the scripts say that set new servers up: a file for each server, on the leader that did it.</summary>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="time">Tells when.</param>
internal sealed class SetUpLog(string dataDirectory, TimeProvider time)
{
    private const int MostFiles = 50;

    private readonly string _folder = Path.Combine(dataDirectory, "set-up");
    private readonly Lock _gate = new();

    /// <summary>Where a server's lines are.</summary>
    public string PathOf(string server) => Path.Combine(_folder, $"{server}.log");

    /// <summary>Adds a line.</summary>
    public void Add(string server, string line)
    {
        lock (_gate)
        {
            string file = PathOf(server);
            if (!File.Exists(file))
            {
                PrivateFile.CreateFolder(_folder);
                DeleteOldest();
                PrivateFile.Write(file, "");
            }

            File.AppendAllText(file, string.Create(CultureInfo.InvariantCulture, $"{time.GetUtcNow():yyyy-MM-ddTHH:mm:ssZ} {line}\n"));
        }
    }

    private void DeleteOldest()
    {
        foreach (FileInfo old in new DirectoryInfo(_folder).GetFiles("*.log").OrderByDescending(file => file.LastWriteTimeUtc).Skip(MostFiles - 1))
        {
            old.Delete();
        }
    }
}
