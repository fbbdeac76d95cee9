using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Lets systemd run the service as a unit, which outlives this process.</summary>
/// <param name="settings">Name the unit and its configuration file.</param>
/// <param name="launcher">Starts systemctl.</param>
/// <param name="time">Paces the questions whether the unit still runs.</param>
/// <param name="logger">Tells where the operator's own configuration is kept.</param>
/// <param name="systemctl">The program to ask.</param>
/// <param name="requests">How a node that is not root has the unit restarted and stopped; <c>null</c> for root.</param>
internal sealed class UnitHost(
    VpnSettings settings, ChildLauncher launcher, TimeProvider time, ILogger<UnitHost> logger, string systemctl = "systemctl",
    RootRequests? requests = null) : IServiceHost
{
    private const string Manual = "/usr/share/doc/nexaloak/reference/systemd-units.md";

    // A service that can't use its configuration ends at once.
    private static readonly TimeSpan First = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);

    private readonly UnitFile _file = new(settings, launcher, logger);

    /// <summary>Where the package's <c>nexaloak-vpn@.path</c> expects requests; <c>null</c> for root, which needs none.</summary>
    public static RootRequests? PackageRequests => Environment.IsPrivilegedProcess ? null : new RootRequests("/run/nexaloak/unit");

    /// <inheritdoc/>
    public string File => settings.File;

    /// <inheritdoc/>
    public async Task ConfigureAsync(Action<Stream> configuration, CancellationToken cancellationToken)
    {
        try
        {
            await _file.ReplaceAsync(configuration, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{File} can't be written: {error.Message.TrimEnd('.')}. Set up vpn.file and the unit as {Manual} describes.", error);
        }
    }

    /// <inheritdoc/>
    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken) => (await AskAsync("is-active", cancellationToken)).IsSuccess;

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (await ControlAsync("restart", cancellationToken) is { } error)
        {
            throw new OperatorException($"systemd can't start {settings.Unit}: {error} See 'journalctl -u {settings.Unit}'.");
        }
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (await ControlAsync("stop", cancellationToken) is { } error)
        {
            throw new OperatorException($"systemd can't stop {settings.Unit}: {error}");
        }
    }

    /// <inheritdoc/>
    public async Task<string> WaitForEndAsync(CancellationToken cancellationToken)
    {
        for (TimeSpan delay = First; ; delay = Interval)
        {
            await Task.Delay(delay, time, cancellationToken);
            ProgramOutcome outcome = await AskAsync("is-active", cancellationToken);
            if (!outcome.IsSuccess)
            {
                return $"{settings.Unit} is {outcome.LastLine}. See 'journalctl -u {settings.Unit}'.";
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <returns>The error; <c>null</c> on success.</returns>
    private async Task<string?> ControlAsync(string verb, CancellationToken cancellationToken)
    {
        const string Suffix = ".service";
        string name = settings.Unit.EndsWith(Suffix, StringComparison.Ordinal) ? settings.Unit[..^Suffix.Length] : settings.Unit;
        string watcher = $"nexaloak-vpn@{name}.path";
        if (requests is not null
            && (await ProgramOutcome.OfAsync(launcher, [systemctl, "is-active", "--", watcher], cancellationToken)).IsSuccess)
        {
            // The ID tells this request's answer from a late answer to an earlier one.
            string action = $"{verb} {Guid.NewGuid():N}\n";
            requests.Write("action", action);
            requests.Submit();
            string? error = await requests.WaitForAnswerAsync("action", action, RequestTimeout, time, cancellationToken);
            return error is "" ? null : error ?? $"{watcher} did not answer.";
        }

        if (verb == "restart")
        {
            // A service that ended at once several times is refused further starts. It does not matter when there is nothing to forget.
            await AskAsync("reset-failed", cancellationToken);
        }

        ProgramOutcome outcome = await AskAsync(verb, cancellationToken);
        return outcome.IsSuccess ? null
            : requests is null ? outcome.LastLine
            : $"{outcome.LastLine} The node is not root: set up {watcher} as {Manual} describes.";
    }

    private Task<ProgramOutcome> AskAsync(string verb, CancellationToken cancellationToken) =>
        ProgramOutcome.OfAsync(launcher, [systemctl, verb, "--", settings.Unit], cancellationToken);
}
