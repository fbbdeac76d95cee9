using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Stops and starts this server's VPN service as operators say, from wherever they say it.</summary>
internal sealed class ServiceSteering(
    VpnSite site, EngineSupervisor keeper, PlannerInbox requests, IRaft raft, FleetState state, TimeProvider time,
    ILogger<ServiceSteering> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    private ulong? _starts;
    private bool _wasStopped;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet, Look);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData known = state.View.Fleet;

        // What was said before this node was started is over.
        if (raft.Status.IsReady)
        {
            ServiceVerdict own = known.Services.GetValueOrDefault(site.Node, ServiceVerdict.None);
            keeper.Hold(own.IsStopped);

            // Lifting a stop starts the service already.
            if (own.IsStopped || (own.Starts > _starts && !_wasStopped))
            {
                requests.Update(pending => pending with { Restart = !own.IsStopped });
            }

            (_starts, _wasStopped) = (own.Starts, own.IsStopped);
        }

        return Task.CompletedTask;
    }
}
