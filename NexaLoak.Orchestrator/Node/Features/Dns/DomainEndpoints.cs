using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>What an operator asks of the served names, through the operator's socket.</summary>
internal static class DomainEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapDomain(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin);
        group.MapGet("/dns/found", (DomainOperator domain, CancellationToken cancellation) => domain.FindAsync(cancellation)).WithSummary("Lists records of the fleet's servers that somebody else made.");
        group.MapPost("/dns/adopt", (DomainOperator domain, CancellationToken cancellation) => domain.AdoptAsync(cancellation)).WithSummary("Takes them over.");
        group.MapPost("/dns/cdn", async (HttpRequest request, DomainOperator domain, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            return await domain.ProxyAsync(await body.ReadToEndAsync(cancellation), cancellation);
        }).WithSummary("Has a new name, which the request holds, lead to the servers through Cloudflare's network.");
        group.MapPost("/dns/retire", async (HttpRequest request, DomainOperator domain, bool? leaveRecords, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            return await domain.RetireAsync(await body.ReadToEndAsync(cancellation), leaveRecords ?? false, cancellation);
        }).WithSummary("Gives up a name, which the request holds.");
    }
}
