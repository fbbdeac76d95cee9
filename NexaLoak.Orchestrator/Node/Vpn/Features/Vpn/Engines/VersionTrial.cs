using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Restarts the engine with another version. A change that is no longer due does nothing.</summary>
internal sealed partial class VersionTrial(
    VpnSite site,
    EngineShelf shelf,
    VpnConfigurator configurator,
    IServiceHost host,
    EngineSupervisor service,
    IStepChecks port,
    ILogger<VersionTrial> logger
)
{
    // An engine that cannot serve exits at once, or when it begins to listen.
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(5);

    /// <summary>Returns to the previous version unless the new one stays up.</summary>
    /// <returns>See <see cref="VersionChange.Failure"/>.</returns>
    public async Task<string?> TryAsync(VersionChange change, CancellationToken cancellationToken)
    {
        try
        {
            if (await RunAsync(change, cancellationToken) is not { } reason)
            {
                return null;
            }

            string failure = FleetRules.ToText($"{change.To.Name} failed on {site.Node}: {reason}");
            shelf.Avoid(change.To.Name, change.From.Name, failure);
            service.Start();
            LogFailed(reason);
            return failure;
        }
        finally
        {
            shelf.IsChanging = false;
        }
    }

    /// <summary>Makes the change without a trial, so it cannot fail.</summary>
    public async Task<string?> RevertAsync(VersionChange change, CancellationToken cancellationToken)
    {
        if (await IsDueAsync(change, cancellationToken) && !service.IsRestarting)
        {
            service.Restart();
        }

        return null;
    }

    private async Task<string?> RunAsync(VersionChange change, CancellationToken cancellationToken)
    {
        try
        {
            if (!await IsDueAsync(change, cancellationToken))
            {
                return null;
            }

            // The fleet can change its choice during the test.
            await configurator.TestAsync(EngineConfiguration.In(host.File), cancellationToken);
            if (!await IsDueAsync(change, cancellationToken))
            {
                return null;
            }
        }
        catch (OperatorException refusal)
        {
            return refusal.Message;
        }

        shelf.Store(change.To);
        shelf.IsChanging = true;
        string? exit = await service.TryOutAsync(configurator.StartupTime + Probation, cancellationToken, () =>
            port.IsListeningAsync(cancellationToken)
        );
        if (exit is null)
        {
            LogChanged(change.To.Name);
        }

        return exit;
    }

    private async Task<bool> IsDueAsync(VersionChange change, CancellationToken cancellationToken) =>
        shelf.Kind == change.To.Kind
        && (await shelf.ChooseAsync(change.To.Kind, cancellationToken)).Name == change.To.Name
        && shelf.Running?.Name != change.To.Name;

    [LoggerMessage(LogLevel.Information, "The VPN service now uses {Engine}.")]
    private partial void LogChanged(string engine);

    [LoggerMessage(LogLevel.Warning, "The VPN engine was not changed: {Reason}")]
    private partial void LogFailed(string reason);
}
