using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>The API for the operator's title and support link.</summary>
internal static class BrandingOperations
{
    private static readonly BrandingJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, BrandingResponse> Get = new(
        Json,
        "getBranding",
        "GET /branding",
        Scopes.Read,
        "Get the title and the support link that users see.",
        (_, context) => ToResponse(context.Fleet.Branding)
    );

    public static readonly ApiOperation<UpdateBrandingRequest, BrandingResponse> Update = new(
        Json,
        "updateBranding",
        "PATCH /branding",
        Scopes.Operate,
        "Set the title or the support link that users see.",
        UpdateAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapBranding(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Update);

    private static async Task<BrandingResponse> UpdateAsync(UpdateBrandingRequest request, RequestContext context)
    {
        var change = new SetBranding();
        if (request.Title is not null || request.Clears(nameof(request.Title)))
        {
            change.Title = request.Title?.Trim() ?? "";
        }

        if (request.SupportUrl is not null || request.Clears(nameof(request.SupportUrl)))
        {
            change.SupportUrl = SupportLink.Parse(request.SupportUrl ?? "");
        }

        await context.SendAsync(new Command { SetBranding = change });
        return ToResponse(context.Fleet.Branding);
    }

    private static BrandingResponse ToResponse(Branding branding) =>
        new(branding.Title.Length > 0 ? branding.Title : null, branding.SupportUrl.Length > 0 ? branding.SupportUrl : null);
}
