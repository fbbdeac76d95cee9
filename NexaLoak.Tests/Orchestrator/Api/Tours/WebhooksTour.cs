using NexaLoak.Orchestrator.Features.Webhooks;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class WebhooksTour : ITour
{
    private const string Invalid = "400 invalid_request";
    private const string Shop = """ "name": "shop", "url": "http://127.0.0.1:9/" """;

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [
            new(WebhookOperations.Set, $$"""{ {{Shop}}, "secret": "s", "daysLeft": [7] }""")
            {
                After = () => fleet.State.Secrets.KeyNumber > 0,
            },
            new(WebhookOperations.Set, $$"""{ {{Shop}}, "secret": "two\nlines" }""", Invalid),
            new(WebhookOperations.Set, $$"""{ {{Shop}}, "secret": "s", "usagePercents": [100] }""", Invalid),
            new(WebhookOperations.Set, $$"""{ {{Shop}}, "secret": "s", "events": ["expired"] }""", Invalid),
            new(WebhookOperations.Set, """{ "name": "shop", "url": "http://shop.invalid/", "secret": "s" }""", Invalid),
            new(WebhookOperations.List) { Contains = "\"usagePercents\":[80],\"daysLeft\":[7]" },
            new(WebhookOperations.Delete, """{ "name": "shop" }"""),
            new(WebhookOperations.Delete, """{ "name": "shop" }""", "404 not_found"),
        ];
}
