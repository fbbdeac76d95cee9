using NexaLoak.Orchestrator.Features.Users.Transfer;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The body of an import: the operator's file, preceded by its write-ahead log if it has one. Both are only read.</summary>
internal sealed class ImportUpload : IDisposable
{
    private const int Attempts = 3;

    private readonly string? _copy;

    /// <exception cref="OperatorException">The file cannot be read, or is too large.</exception>
    public ImportUpload(string path)
    {
        try
        {
            var file = new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
            var log = new FileInfo($"{file.FullName}-wal");
            if ((file.Exists ? file.Length : 0) + (log.Exists ? log.Length : 0) > ImportUploads.MaxBytes)
            {
                throw new OperatorException($"{path} is larger than 4 GiB. In a copy, empty the table node_user_usages and run VACUUM.");
            }

            _copy = log.Exists ? Path.GetTempFileName() : null;
            BodyFile = _copy ?? path;
            WalBytes = log.Exists ? Join(log.FullName, file.FullName) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Dispose();
            throw new OperatorException($"Cannot read {path}: {error.Message}", error);
        }
    }

    /// <summary>The file to send.</summary>
    public string BodyFile { get; }

    /// <summary>The size of the log at its start; <c>null</c> without a log.</summary>
    public long? WalBytes { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_copy is not null)
        {
            File.Delete(_copy);
        }
    }

    private long Join(string logFile, string databaseFile)
    {
        // A checkpoint of a running panel writes to the database, after which the two copies do not match.
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            DateTime written = File.GetLastWriteTimeUtc(databaseFile);
            using FileStream body = File.Create(BodyFile),
                log = File.OpenRead(logFile),
                database = File.OpenRead(databaseFile);
            log.CopyTo(body);
            database.CopyTo(body);
            if (File.GetLastWriteTimeUtc(databaseFile) == written)
            {
                return log.Position;
            }
        }

        throw new IOException("It keeps changing. Stop the panel, and import again.");
    }
}
