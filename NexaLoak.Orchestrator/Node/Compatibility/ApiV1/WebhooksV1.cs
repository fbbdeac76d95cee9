using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Webhooks;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The routes of <c>nexaloak admin webhooks</c>.</summary>
internal static class WebhooksV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<WebhookResponse>>(WebhookOperations.List, "GET /webhooks", (page, _) =>
                page.Total == 0
                    ? "The fleet has no webhooks. Add one with 'nexaloak admin webhooks set NAME URL'."
                    : string.Join('\n', page.Items.Select(Describe))
            ),
            new V1Route<WebhookRequest, WebhookResponse>(WebhookOperations.Set, "POST /webhooks/{name}", (hook, _) => Describe(hook))
            {
                BodyField = "secret",
            },
            new V1Route<NameRequest, RemovedResponse>(WebhookOperations.Delete, "DELETE /webhooks/{name}", (hook, _) =>
                $"The webhook {hook.Name} was removed."
            ),
        ];

    private static string Describe(WebhookResponse hook) =>
        $"{hook.Name}  {hook.Url}\n  events: {string.Join(", ", hook.Events.DefaultIfEmpty("all"))}; "
        + $"usage: {string.Join("%, ", hook.UsagePercents)}%; days left: {string.Join(", ", hook.DaysLeft)}\n"
        + $"  {hook.Queued} queued, {hook.Dropped} dropped. {hook.Error}".TrimEnd();
}
