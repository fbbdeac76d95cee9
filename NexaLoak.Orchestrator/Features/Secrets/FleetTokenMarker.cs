using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>
/// Keeps an empty file in the data directory while the fleet's DNS token overrides the node's token file.
/// <c>nexaloak doctor</c> needs to know that even when the node is stopped.
/// </summary>
internal sealed partial class FleetTokenMarker(
    IRaft raft, FleetState state, NodeDescription self, TokenFile file, TimeProvider time, ILogger<FleetTokenMarker> logger)
    : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    /// <summary>Whether the fleet held the token when the node last ran.</summary>
    public static bool IsSet(string dataDirectory) => File.Exists(PathIn(dataDirectory));

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (file.Token is not null)
        {
            await Task.Delay(!raft.Status.IsReady || TryUpdate() ? PollInterval : RetryInterval, time, stoppingToken);
        }
    }

    private static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "fleet-has-dns-token");

    private bool TryUpdate()
    {
        string path = PathIn(self.DataDirectory);
        bool hasToken = state.View.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare);
        try
        {
            if (hasToken && !File.Exists(path))
            {
                PrivateFile.Write(path, "");
            }
            else if (!hasToken && File.Exists(path))
            {
                File.Delete(path);
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogFailure(path, error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "{File} can't be updated, so 'nexaloak doctor' may check the wrong DNS token: {Reason}")]
    private partial void LogFailure(string file, string reason);
}
