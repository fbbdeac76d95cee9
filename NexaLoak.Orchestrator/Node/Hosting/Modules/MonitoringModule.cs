using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Monitoring;
using NexaLoak.Orchestrator.Features.Monitoring.Metrics;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;
using NexaLoak.Orchestrator.Features.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Metrics, speed tests, and log messages about the state of the fleet.</summary>
internal sealed class MonitoringModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnEveryNode(services => services.AddAnnouncing().AddController<VitalsReporter>(), StartOrder.NodeReports);
        node.OnVoters(
            services => services.AddFleetMetrics().AddSingleton<ISpeedTests, SpeedTester>().AddReporting(),
            StartOrder.FleetReports
        );
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes)
    {
        routes.MapSpeed();
        routes.MapMetrics();
        routes.MapOperations(SetupOperations.Get, AdviceOperations.Dismiss);
    }

    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own) => SpareFindings.Advise(fleet, own);

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        status with
        {
            Degraded =
            [
                .. ControllerFindings
                    .Degraded(fleet, own)
                    .Select(one => new DegradedStatus(
                        one.Server,
                        one.Controller,
                        DateTimeOffset.FromUnixTimeMilliseconds(one.SinceUnixMs)
                    )),
            ],
        };
}
