using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>The API for stopping and starting the VPN service of any server.</summary>
internal static class VpnServiceOperations
{
    // How long a server may need to report that it runs a new config.
    private const long ReportDelayMs = 60_000;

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
                RequireEngine(context.Fleet, request.Name, verb, context.NowUnixMs);
                await context.SendAsync(
                    new Command
                    {
                        SteerService = new SteerService { Name = request.Name, IsStopped = isStopped },
                    }
                );
                return Confirm(context.Fleet, request.Name, verb);
            }
        )
        {
            Recover = (request, context) => Confirm(context.Fleet, request.Name, verb),
        };

    // A start is always recorded, because it lifts a stop. A restart is not, because a node that starts later ignores it.
    private static void RequireEngine(FleetData fleet, string server, string verb, long nowUnixMs)
    {
        if (fleet.FindServer(server) is { RunsEngine: false })
        {
            throw new OperatorException(
                $"{server} is an entry server, which runs no VPN service. Use 'nexaloak servers drain' or 'undrain'."
            );
        }

        if (verb == "restart" && UnreachedServers.In(fleet).Contains(server))
        {
            throw OperatorException.Unavailable(
                $"The fleet cannot reach {server}, so its VPN service was not restarted. Check that the server and its node are running."
            );
        }

        bool isOverdue = fleet.Vpn.Version > 0 && nowUnixMs - fleet.Vpn.SetUnixMs > ReportDelayMs;
        if (verb != "start" && isOverdue && fleet.Nodes.ContainsKey(server) && !fleet.DocumentUses.ContainsKey(server))
        {
            throw new OperatorException(
                $"The node of {server} runs no VPN service from the fleet's config, so nothing was done. "
                    + $"Check vpn.run in its nexaloak.json, or {verb} the service on the server."
            );
        }
    }

    private static VpnServiceResponse Confirm(FleetData fleet, string server, string verb) =>
        !UnreachedServers.In(fleet).Contains(server)
            ? new VpnServiceResponse(server, Stopped: verb == "stop")
            : throw OperatorException.Unavailable(
                $"The fleet cannot reach {server}, so its VPN service did not {verb}. "
                    + (FleetRequests.IsDryRun ? "The request would apply" : "The request is recorded, and applies")
                    + " when contact returns."
            );
}
