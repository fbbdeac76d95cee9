using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>Lets an operator stop and start the VPN service of any server.</summary>
internal static class ServiceEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapServices(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate).MapGroup("/servers/{name}/service");
        group.MapPost("/restart", (string name, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
            SteerAsync(requests, new SteerService { Name = name }, dryRun, $"The VPN service of {name} is started anew. Whoever is connected there connects again.", cancellation))
            .WithSummary("Starts a server's VPN service anew.");
        group.MapPost("/start", (string name, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
            SteerAsync(requests, new SteerService { Name = name }, dryRun, $"The VPN service of {name} is started. Its address comes back into the domain once it answers.", cancellation))
            .WithSummary("Starts a server's VPN service that was stopped.");
        group.MapPost("/stop", (string name, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
            SteerAsync(requests, new SteerService { Name = name, IsStopped = true }, dryRun, $"The VPN service of {name} is stopped, and its address leaves the domain. 'nexaloak vpn start {name}' ends that.", cancellation))
            .WithSummary("Stops a server's VPN service.");
    }

    private static async Task<string> SteerAsync(FleetRequests requests, SteerService steer, bool? dryRun, string outcome, CancellationToken cancellationToken)
    {
        var command = new Command { SteerService = steer };
        if (dryRun is true)
        {
            requests.Try(command);
            return $"Nothing is changed yet. This would come: {outcome}";
        }

        await requests.SendAsync(command, cancellationToken);
        return outcome;
    }
}
