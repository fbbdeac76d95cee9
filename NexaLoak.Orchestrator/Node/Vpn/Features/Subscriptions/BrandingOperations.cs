using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>The API for the operator's title, support link and recommended app.</summary>
internal static class BrandingOperations
{
    private static readonly BrandingJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, BrandingResponse> Get = new(
        Json,
        "getBranding",
        "GET /branding",
        Scopes.Read,
        "Get the title, the support link and the recommended app.",
        (_, context) => ToResponse(context.Fleet.Branding)
    );

    public static readonly ApiOperation<UpdateBrandingRequest, BrandingResponse> Update = new(
        Json,
        "updateBranding",
        "PATCH /branding",
        Scopes.Operate,
        "Set the title, the support link or the recommended app.",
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

        bool setsApp = request.App is not null || request.Clears(nameof(request.App));
        change.App = string.IsNullOrWhiteSpace(request.App) ? "" : FindApp(request.App.Trim());
        await context.SendAsync(setsApp ? new Command { SetBrandingWithApp = change } : new Command { SetBranding = change });
        return ToResponse(context.Fleet.Branding);
    }

    private static string FindApp(string name) =>
        AppNames().FirstOrDefault(app => app.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw OperatorException.Invalid(
            $"The page offers no app '{RequestBinder.Quote(name)}'. Use one of: {string.Join(", ", AppNames())}."
        );

    private static string[] AppNames() => [.. ClientApps.All.Where(app => app.Downloads.Count > 0).Select(app => app.Name)];

    private static BrandingResponse ToResponse(Branding branding) =>
        new(branding.Title.NullIfEmpty(), branding.SupportUrl.NullIfEmpty(), branding.App.NullIfEmpty(), AppNames());
}
