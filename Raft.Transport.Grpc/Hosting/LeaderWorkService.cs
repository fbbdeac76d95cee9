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
        catch (Exception error) when (error is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
        {
            // The host would exit with code 0, which a supervisor does not restart.
            LogFatal(logger, typeof(TWork).Name, error);
            Environment.ExitCode = 1;
            lifetime.StopApplication();
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Leader work {Work} failed; stopping the application")]
    private static partial void LogFatal(ILogger logger, string work, Exception error);
}
