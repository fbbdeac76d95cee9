using System.Globalization;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>
/// Sends the heartbeats without which systemd kills this process. They need a timer and the thread pool, but hardly any CPU time, so a
/// busy process still sends them.
/// </summary>
internal sealed class SystemdWatchdog : IAsyncDisposable
{
    private const int HeartbeatsPerTimeout = 10;

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _heartbeats;

    /// <param name="systemd">Receives the heartbeats.</param>
    /// <param name="timeout">The unit's <c>WatchdogSec</c>.</param>
    /// <param name="currentWork">Each heartbeat waits for this task, so work that never ends counts as a hang.</param>
    public SystemdWatchdog(SystemdSocket systemd, TimeSpan timeout, Func<Task>? currentWork) =>
        _heartbeats = RunAsync(systemd, timeout / HeartbeatsPerTimeout, currentWork, _stop.Token);

    /// <summary>Starts it if the unit has a watchdog; otherwise returns <c>null</c>.</summary>
    public static SystemdWatchdog? Start(ILoggerFactory loggers, Func<Task>? currentWork = null) =>
        Environment.GetEnvironmentVariable("NOTIFY_SOCKET") is { Length: > 0 } path
        && long.TryParse(Environment.GetEnvironmentVariable("WATCHDOG_USEC"), CultureInfo.InvariantCulture, out long microseconds)
        && microseconds > 0
            ? new(new SystemdSocket(path, loggers.CreateLogger<SystemdWatchdog>()), TimeSpan.FromMicroseconds(microseconds), currentWork)
            : null;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _heartbeats;
        _stop.Dispose();
    }

    private static async Task RunAsync(SystemdSocket systemd, TimeSpan interval, Func<Task>? currentWork, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, stop);

                // The work's owner handles its errors.
                await Task.WhenAny([currentWork?.Invoke() ?? Task.CompletedTask]).WaitAsync(stop);
                await systemd.SendAsync("WATCHDOG=1", stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process is ending.
        }
    }
}
