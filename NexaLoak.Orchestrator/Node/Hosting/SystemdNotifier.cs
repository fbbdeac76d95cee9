using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Tells systemd when the node listens and when it stops, if a unit of <c>Type=notify</c> has started it.</summary>
/// <param name="socket">Where systemd listens, as <c>NOTIFY_SOCKET</c> names it: a path, or a name that begins with <c>@</c>.</param>
/// <param name="standing">Tells whether the process ends, or goes on at once with a vote or without one.</param>
/// <param name="logger">Told when systemd does not take the news.</param>
internal sealed class SystemdNotifier(string socket, Standing standing, ILogger<SystemdNotifier> logger) : IHostedLifecycleService
{
    private readonly SystemdSocket _systemd = new(socket, logger);
    private readonly string _role = standing.Role;

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>All services have started by now, and the web server is one of them.</summary>
    public Task StartedAsync(CancellationToken cancellationToken) => _systemd.SendAsync("READY=1", cancellationToken);

    /// <summary>systemd ends a process that says this and then goes on.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) =>
        standing.Role == _role && !standing.WantsRestart ? _systemd.SendAsync("STOPPING=1", cancellationToken) : Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
