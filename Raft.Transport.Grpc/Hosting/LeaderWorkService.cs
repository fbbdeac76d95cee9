using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Core.Node.Leading;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Runs one <see cref="LeaderWork"/>, and stops the application after a fatal failure.</summary>
internal sealed partial class LeaderWorkService<TWork>(
    TWork work,
    IHostApplicationLifetime lifetime,
    ILogger<TWork> logger,
    NodeDependents? dependents = null
) : BackgroundService
    where TWork : LeaderWork
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        dependents?.LeaderWork.Enqueue(StopAsync);
        try
        {
            await work.RunAsync(stoppingToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node stops its work before the application's stop is announced, so the host would take this for a failure.
        }
        catch (Exception error)
        {
            // The host would ignore the failure if so configured, and otherwise crash the process.
            LogFatal(logger, typeof(TWork).Name, error);
            Environment.ExitCode = 1;
            lifetime.StopApplication();
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Leader work {Work} failed; stopping the application")]
    private static partial void LogFatal(ILogger logger, string work, Exception error);
}
