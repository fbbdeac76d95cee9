using System.Text;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>What an operator asks a node about the configuration of the VPN services.</summary>
internal static class VpnEndpoints
{
    /// <summary>What there is to say before the first document.</summary>
    public const string NoDocument = "The fleet has no document yet. Set one with 'nexaloak vpn set FILE'.";

    /// <summary>Adds the routes, which only the operator's socket reaches: a configuration names the service's users.</summary>
    public static void MapVpn(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin, read: Scopes.Admin);
        group.MapPost("/vpn", async (HttpContext context, DocumentSetter setter, Principal visitor, bool? dryRun) =>
            await setter.SetAsync(await ReadAsync(context.Request), visitor.Name, dryRun is true, context.RequestAborted)).WithSummary("Sets the document by which all VPN services run.");
        group.MapGet("/vpn", async (ServedConfiguration served, CancellationToken cancellationToken) => ApiResult.Json(await served.ReadAsync(cancellationToken))).WithSummary("The configuration of this node's VPN service.");
        group.MapGet("/vpn/refusal", (ServedConfiguration served) => served.Refusal).WithSummary("Why this node does not use the newest document; empty when it does.");
        group.MapGet("/vpn/document", (FleetState state) => ApiResult.Json(Current(state.View.Fleet).Text)).WithSummary("The document.");
    }

    private static VpnDocument Current(FleetData fleet) =>
        fleet.Vpn.Version > 0 ? fleet.Vpn : throw new OperatorException(NoDocument);

    private static async Task<string> ReadAsync(HttpRequest request)
    {
        using var reader = new StreamReader(request.Body, new UTF8Encoding(false), detectEncodingFromByteOrderMarks: false);
        return await reader.ReadToEndAsync();
    }
}
