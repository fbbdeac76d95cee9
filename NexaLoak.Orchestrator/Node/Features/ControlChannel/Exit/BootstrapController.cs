using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>
/// Asks the voters for their last known state while a rebooted exit node gets no session. Only a voter whose operator has opted in answers.
/// </summary>
internal sealed partial class BootstrapController(
    RemoteCluster cluster,
    VoterCalls voters,
    TimeProvider time,
    ILogger<BootstrapController> logger
) : Controller(time, logger)
{
    // A fleet with a majority has opened a session long before.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private string _logged = "";

    /// <inheritdoc/>
    public override Placement Placement => Placement.ExitNodes;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (cluster.HasState)
        {
            Complete();
            return;
        }

        try
        {
            SessionNews news = await voters.AskAsync(
                "The fleet's last known state",
                async voter =>
                    await voter.BootstrapAsync(
                        new BootstrapRequest(),
                        deadline: DateTime.UtcNow + CallTimeout,
                        cancellationToken: cancellationToken
                    ),
                cancellationToken
            );
            if (cluster.TryBootstrap(news))
            {
                LogBootstrapped();
            }
        }
        catch (OperatorException error)
        {
            if (error.Message != _logged)
            {
                _logged = error.Message;
                LogWaiting(error.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "Serving from the last known state of a voter without a majority. It may be out of date.")]
    private partial void LogBootstrapped();

    [LoggerMessage(LogLevel.Warning, "This exit node waits for a voter with a majority. {Reason}")]
    private partial void LogWaiting(string reason);
}
