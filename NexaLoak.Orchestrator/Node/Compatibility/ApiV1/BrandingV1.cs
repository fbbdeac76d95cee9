using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Subscriptions;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for the title and the support link.</summary>
internal static class BrandingV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<EmptyRequest, BrandingResponse>(BrandingOperations.Get, "GET /branding", (branding, _) => Describe(branding)),
            new V1Route<UpdateBrandingRequest, BrandingResponse>(BrandingOperations.Update, "POST /branding", (branding, _) =>
                Describe(branding)
            )
            {
                DryRunText = (branding, _) => $"Users would see:\n{Describe(branding)}",
            },
        ];

    private static string Describe(BrandingResponse branding) =>
        $"Title:        {branding.Title ?? "not set (users see the domain)"}\nSupport link: {branding.SupportUrl ?? "not set"}"
        + (branding.App is null ? "" : $"\nApp:          {branding.App}");
}
