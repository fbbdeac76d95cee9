using System.ComponentModel;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>
/// Closes a relay's tunnels when the exit node stops acknowledging packets. Linux would retransmit for 15 minutes, and the engine would
/// send users into the tunnel all that time. Without a tunnel it closes their connections at once, so their apps fail over.
/// </summary>
internal sealed partial class TunnelWatch(TimeProvider time, ILogger logger)
{
    // Four retransmission timeouts take 3 s on a short link, and longer on a slow one. An exit node that is only busy still acknowledges.
    private const int MaxBackoff = 4;
    private const uint MaxSilenceMs = 3_000;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Runs until it is cancelled. Failures go to <paramref name="health"/>, and the first also to the log.</summary>
    public async Task RunAsync(Relay relay, IProcessSlot engine, ControllerHealth health, CancellationToken cancellationToken)
    {
        bool hasFailed = false;
        while (true)
        {
            try
            {
                HashSet<ulong> lost = [.. TcpTable.Read(relay.JoinPort).Where(IsLost).Select(tunnel => tunnel.Inode)];
                if (lost.Count > 0 && engine.EndConnections(lost) > 0)
                {
                    LogClosed(relay.Exit);
                }
            }
            catch (Exception error)
                when (error is Win32Exception or IOException or InvalidDataException or UnauthorizedAccessException or OperatorException)
            {
                health.ReportTransient(error);
                if (!hasFailed)
                {
                    hasFailed = true;
                    LogUnavailable(relay.Exit, error.Message);
                }
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private static bool IsLost(TcpConnection tunnel) => tunnel is { Backoff: >= MaxBackoff, Unconfirmed: > 0, SilentMs: >= MaxSilenceMs };

    [LoggerMessage(LogLevel.Warning, "Closed a relay tunnel, because {Exit} does not acknowledge its packets.")]
    private partial void LogClosed(string exit);

    [LoggerMessage(LogLevel.Warning, "Cannot watch the relay tunnels of {Exit}, so apps may be slow to leave a broken one: {Reason}")]
    private partial void LogUnavailable(string exit, string reason);
}
