using Microsoft.AspNetCore.Http.Extensions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Keeps an upload on disk while it is imported. Imports take turns, which bounds their memory and disk space.</summary>
internal sealed class ImportUploads(NodeDescription node, UserImport import) : IDisposable
{
    /// <summary>The limit for a file together with its write-ahead log.</summary>
    public const long MaxBytes = 4L << 30;

    private const int BufferBytes = 1 << 20;

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Imports the body of a request.</summary>
    public async Task<UserImportResponse> RunAsync(Stream body, UserImportRequest options, CancellationToken cancellationToken)
    {
        if (options.WalBytes is < 0 or > MaxBytes)
        {
            throw OperatorException.Invalid("'walBytes' must be the size of the -wal file.");
        }

        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await ImportAsync(body, options, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task<UserImportResponse> ImportAsync(Stream body, UserImportRequest options, CancellationToken cancellationToken)
    {
        // A new name, because a crash may have left another database's log here.
        string directory = Path.Combine(node.DataDirectory, "import-upload");
        string file = Path.Combine(directory, Guid.NewGuid().ToString());
        PrivateFile.CreateFolder(directory);
        try
        {
            if (options.WalBytes is { } walBytes)
            {
                await SaveAsync(body, $"{file}-wal", walBytes, cancellationToken);
            }

            await SaveAsync(body, file, MaxBytes, cancellationToken);
            return await import.RunAsync(file, options, cancellationToken);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private async Task SaveAsync(Stream body, string file, long maxBytes, CancellationToken cancellationToken)
    {
        long room = Math.Max(BufferBytes, new DriveInfo(node.DataDirectory).AvailableFreeSpace - ScratchSpace.ReservedBytes);
        await using FileStream target = File.Create(file, BufferBytes);
        await StreamCopyOperation.CopyToAsync(body, target, Math.Min(maxBytes, room), BufferBytes, cancellationToken);
        if (target.Length == room)
        {
            await body.CopyToAsync(Stream.Null, cancellationToken);
            throw new OperatorException($"The file does not fit in {node.DataDirectory} on {node.Name}. Free some disk space there.");
        }
    }
}
