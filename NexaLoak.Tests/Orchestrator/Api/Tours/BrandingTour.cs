using NexaLoak.Orchestrator.Features.Subscriptions;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class BrandingTour : ITour
{
    private const string Invalid = "400 invalid_request";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [
            new(BrandingOperations.Update, """{ "title": " Acme " }""") { Contains = "\"title\":\"Acme\",\"supportUrl\":null" },
            new(BrandingOperations.Update, """{ "supportUrl": "@acme" }""") { Contains = "\"title\":\"Acme\"" },
            new(BrandingOperations.Update, """{ "supportUrl": "javascript:alert(1)" }""", Invalid),
            new(BrandingOperations.Update, """{ "title": "two\nlines" }""", Invalid),
            new(BrandingOperations.Update, """{ "title": null }"""),
            new(BrandingOperations.Get) { Contains = "\"title\":null,\"supportUrl\":\"https://t.me/acme\"" },
            new(BrandingOperations.Update, """{ "app": "Notepad" }""", Invalid) { Contains = "Streisand" },
            new(BrandingOperations.Update, """{ "app": "v2box" }"""),
            new(BrandingOperations.Update, """{ "title": "Acme" }""") { Contains = "\"app\":\"V2Box\"" },
            new(BrandingOperations.Update, """{ "app": null }""") { Contains = "\"app\":null" },
        ];
}
