using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>What a node does with the data plane before its controllers start, and after they have stopped.</summary>
/// <param name="locator">Finds the data plane.</param>
/// <param name="logger">Takes the outcome.</param>
/// <param name="host">What runs the engine; <c>null</c> if the node does not.</param>
internal sealed partial class DataPlaneHandover(DataPlaneLocator locator, ILogger<DataPlaneHandover> logger, IServiceHost? host = null)
{
    /// <summary>Adopts a running engine, and stops the programs that this node no longer runs there.</summary>
    /// <param name="runsEdgeProxy">Whether the node runs HAProxy in its current role.</param>
    public async Task TakeOverAsync(bool runsEdgeProxy)
    {
        if (locator.Reachable is not { } dataPlane)
        {
            return;
        }

        try
        {
            locator.RefreshFiles();
            if (locator.Client is null)
            {
                await dataPlane.StopRelaysAsync(except: []);
            }

            if (!runsEdgeProxy || locator.Client is null)
            {
                await dataPlane.StopAsync(DataPlaneClient.EdgeProxy);
            }

            if (host is not DataPlaneHost engine)
            {
                await dataPlane.StopAsync(DataPlaneClient.Site);
                await dataPlane.StopAsync(DataPlaneClient.Engine);
            }
            else if (await engine.AdoptAsync())
            {
                LogAdopted();
            }
        }
#pragma warning disable CA1031 // What is left there outlives every start of the node, so an exception would keep it from ever starting.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogFailed(error.Message);
        }
    }

    /// <summary>Stops all programs, because the fleet has removed this server.</summary>
    /// <exception cref="OperatorException">The data plane does not answer.</exception>
    public async Task StopAllAsync()
    {
        if (locator.Reachable is { } dataPlane)
        {
            await dataPlane.StopRelaysAsync(except: []);
            await dataPlane.StopAsync(DataPlaneClient.EdgeProxy);
            await dataPlane.StopAsync(DataPlaneClient.Site);
            await dataPlane.StopAsync(DataPlaneClient.Engine);
        }
    }

    [LoggerMessage(LogLevel.Information, "Adopted the running VPN engine.")]
    private partial void LogAdopted();

    [LoggerMessage(LogLevel.Error, "Failed to take over the data plane; a running VPN engine will be restarted: {Reason}")]
    private partial void LogFailed(string reason);
}
