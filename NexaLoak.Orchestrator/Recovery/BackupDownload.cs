using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Backups;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>Fetches a backup, and tells the fleet once it is safe on another machine.</summary>
internal static class BackupDownload
{
    /// <summary>Whether this machine has a node. Unlike the configuration, the runtime directory is visible without root.</summary>
    public static bool IsOnServer => Directory.Exists(PackageLayout.RuntimeDirectory);

    /// <summary>Downloads and stores a backup.</summary>
    /// <param name="node">A voter.</param>
    /// <param name="store">Writes the backup with its revision to the disk, and returns the file.</param>
    /// <param name="isOffServers">Whether the file survives the loss of the servers.</param>
    /// <param name="warn">Gets the reason if the fleet has not recorded the copy.</param>
    /// <param name="cancellationToken">Ends the download.</param>
    /// <returns>The file.</returns>
    public static async Task<string> RunAsync(
        OperatorClient node,
        Func<byte[], long, string> store,
        bool isOffServers,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        long? revision = await ReadRevisionAsync(node, cancellationToken);
        string file = store(await node.GetBytesAsync("snapshot", cancellationToken), revision ?? 0);
        if (isOffServers && revision is { } saved)
        {
            try
            {
                await node.CallAsync(BackupOperations.RecordCopy, new BackupCopyRequest(saved), cancellationToken);
            }
            catch (OperatorException error)
            {
                // A voter without a leader or with a full disk can record nothing, and its backup is then needed most.
                warn($"The backup is saved, but the fleet's status will not show that: {error.Message}");
            }
        }

        return file;
    }

    private static async Task<long?> ReadRevisionAsync(OperatorClient node, CancellationToken cancellationToken)
    {
        try
        {
            return (await node.CallAsync(BackupOperations.GetCopy, new EmptyRequest(), cancellationToken)).Revision;
        }
        catch (OperatorException error) when (error.Error == ApiError.NotFound)
        {
            // An earlier version does not track copies.
            return null;
        }
    }
}
