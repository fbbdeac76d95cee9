using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>
/// Keeps an empty file in the data directory while the fleet's DNS token overrides the node's token file.
/// <c>nexaloak doctor</c> needs to know that even when the node is stopped. Also deletes a token file that is no longer needed.
/// </summary>
internal sealed class FleetTokenMarker(
    IRaft raft, FleetState state, NodeDescription self, TokenFile file, SecretStore store, TimeProvider time,
    ILogger<FleetTokenMarker> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(PollInterval);

    /// <summary>Whether the fleet held the token when the node last ran.</summary>
    public static bool IsSet(string dataDirectory) => File.Exists(PathIn(dataDirectory));

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (file.Token is null)
        {
            Complete();
        }
        else if (raft.Status.IsReady)
        {
            Update();
        }

        return Task.CompletedTask;
    }

    private static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "fleet-has-dns-token");

    private void Update()
    {
        string path = PathIn(self.DataDirectory);
        bool hasToken = state.View.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Cloudflare);
        if (hasToken && !File.Exists(path))
        {
            PrivateFile.Write(path, "");
        }
        else if (!hasToken && File.Exists(path))
        {
            File.Delete(path);
        }

        if (File.Exists(file.TemporaryPath) && store.Read(SecretNames.Cloudflare) is not null)
        {
            File.Delete(file.TemporaryPath);
        }
    }
}
