using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Stops and starts this server's VPN service as operators say, from wherever they say it.</summary>
internal sealed class ServiceSteering(
    VpnSite site, EngineSupervisor keeper, RestartDrain drain, StepChecks checks, IRaft raft, FleetState state, TimeProvider time,
    ILogger<ServiceSteering> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private ulong? _starts;
    private bool _wasStopped;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet, Look);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData known = state.View.Fleet;

        // What was said before this node was started is over.
        if (raft.Status.IsReady)
        {
            ServiceVerdict own = known.Services.GetValueOrDefault(site.Node, ServiceVerdict.None);
            keeper.Hold(own.IsStopped);

            // Lifting a stop starts the service already.
            if (own.Starts > _starts && !_wasStopped)
            {
                using RestartDrain.Lease lease = await drain.BeginAsync(RestartDrain.DefaultTimeout, _ => true, cancellationToken);

                // One restart serves all requests that arrived during the drain.
                own = state.View.Fleet.Services.GetValueOrDefault(site.Node, ServiceVerdict.None);
                keeper.Hold(own.IsStopped);
                await RestartAsync(own, cancellationToken);
            }

            (_starts, _wasStopped) = (own.Starts, own.IsStopped);
        }
    }

    // A drain lasts until the new engine listens, which takes a while with many users. The operator's next command ends the wait.
    private async Task RestartAsync(ServiceVerdict asked, CancellationToken cancellationToken)
    {
        (int run, long begun) = (keeper.Runs, Time.GetTimestamp());
        keeper.ForgetCrashes();
        keeper.Restart();
        while (Time.GetElapsedTime(begun) < EngineSupervisor.StartupTime
            && state.View.Fleet is var fleet && fleet.RestartDrains.Contains(site.Node)
            && fleet.Services.GetValueOrDefault(site.Node) is { IsStopped: false } own && own.Starts == asked.Starts
            && (keeper.Runs == run || !await checks.IsListeningAsync(cancellationToken)))
        {
            await Task.Delay(Look, Time, cancellationToken);
        }
    }
}
