namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>What runs the service's process.</summary>
internal interface IServiceHost : IAsyncDisposable
{
    /// <summary>Where the service reads its configuration.</summary>
    string File { get; }

    /// <summary>Puts another configuration in the place of the one in <see cref="File"/>, in one step.</summary>
    Task ConfigureAsync(Action<Stream> configuration, CancellationToken cancellationToken);

    /// <summary>Whether the service runs, perhaps since before this node was started.</summary>
    Task<bool> IsRunningAsync(CancellationToken cancellationToken);

    /// <summary>Starts the service; one that runs is ended first.</summary>
    /// <exception cref="OperatorException">It can't be started.</exception>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Ends the service, if it runs.</summary>
    /// <exception cref="OperatorException">It can't be ended.</exception>
    Task StopAsync(CancellationToken cancellationToken);

    /// <summary>Completes when the service has ended, and says how.</summary>
    Task<string> WaitForEndAsync(CancellationToken cancellationToken);
}
