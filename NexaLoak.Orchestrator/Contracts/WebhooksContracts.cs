using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record WebhookRequest(
    string Name,
    [property: Description("An HTTPS URL, or HTTP at a loopback or private IP address.")] string Url,
    [property: Sensitive, Description("Sent in the header X-Webhook-Secret.")] string Secret,
    [property: Description("Thresholds for reached_usage_percent. The default is 80.")] IReadOnlyList<uint>? UsagePercents = null,
    [property: Description("Thresholds for reached_days_left. The default is 3.")] IReadOnlyList<uint>? DaysLeft = null,
    [property: Description("The actions to send, such as user_expired. The default is all.")] IReadOnlyList<string>? Events = null
);

internal sealed record WebhookResponse(
    string Name,
    string Url,
    IReadOnlyList<uint> UsagePercents,
    IReadOnlyList<uint> DaysLeft,
    [property: Description("Empty for all.")] IReadOnlyList<string> Events,
    int Queued,
    [property: Description("Events that were lost because the queue was full, or were rejected for good.")] ulong Dropped,
    [property: Description("Why the last attempt failed. Null if it succeeded.")] string? Error
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(WebhookRequest))]
[JsonSerializable(typeof(Page<WebhookResponse>))]
[JsonSerializable(typeof(RemovedResponse))]
internal sealed partial class WebhooksJson : JsonSerializerContext;
