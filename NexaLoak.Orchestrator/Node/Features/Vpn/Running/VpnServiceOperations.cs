using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>The API for stopping and starting the VPN service of any server.</summary>
internal static class VpnServiceOperations
{
    public static readonly ApiOperation<NameRequest, VpnServiceResponse> Restart = Declare("restart", "Restart a server's VPN service.");

    public static readonly ApiOperation<NameRequest, VpnServiceResponse> Start = Declare("start", "Start a server's VPN service.");

    public static readonly ApiOperation<NameRequest, VpnServiceResponse> Stop = Declare(
        "stop",
        "Stop a server's VPN service, and remove its address from DNS.",
        isStopped: true
    );

    /// <summary>Adds the routes.</summary>
    public static void MapServices(this IEndpointRouteBuilder routes) => routes.MapOperations(Restart, Start, Stop);

    private static ApiOperation<NameRequest, VpnServiceResponse> Declare(string verb, string summary, bool isStopped = false) =>
        new(
            VpnOperations.Json,
            $"{verb}VpnService",
            $"POST /servers/{{name}}/service/{verb}",
            Scopes.Operate,
            summary,
            async (request, context) =>
            {
                await context.SendAsync(
                    new Command
                    {
                        SteerService = new SteerService { Name = request.Name, IsStopped = isStopped },
                    }
                );
                return new VpnServiceResponse(request.Name, isStopped);
            }
        )
        {
            Recover = (request, _) => new VpnServiceResponse(request.Name, isStopped),
        };
}
