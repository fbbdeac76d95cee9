using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record CloudConfigRequest(
    [property: Sensitive, Description("The text of the cloud config.")] string Content,
    [property: Sensitive, Description("The text of each script, by its name in the config.")]
        IReadOnlyDictionary<string, string>? Files = null
);

internal sealed record CloudAccountRequest(
    string Name,
    [property: OneOf("hetzner", "digitalocean", "vultr"), Description("Needed with a token.")] string? Provider = null,
    [property: Sensitive, Description("Needed for a new account. Any field that is left out keeps its value.")] string? Token = null,
    IReadOnlyList<string>? Regions = null,
    [property: Description("limits.servers, for all accounts together.")] int? MaxServers = null,
    [property: Description("limits.monthly, for all accounts together.")] int? MaxMonthly = null
);

internal sealed record CloudServerRequest([property: Description("CLOUD/ID, a server's name, or an address.")] string Server);

internal sealed record CreateOrderRequest(
    [property: Description("The server that leaves the fleet once the new one serves.")] string? Replaces = null,
    [property: Description("A provider's name in the cloud config. By default the fleet chooses.")] string? Cloud = null,
    string? Region = null
);

internal sealed record GetOrderRequest(string Id);

internal sealed record ScaleRequest(
    [property: Description("Number of servers that should serve, 1 to 1000.")] int Servers,
    [property: Limit("wait"), Description("How long surplus servers stay after their removal from DNS. The default is 600.")]
        int? WaitSeconds = null
);

internal sealed record CloudsResponse(
    [property: Description("Null while the fleet has no cloud config.")] CloudLimits? Limits,
    int ManagedServers,
    [property: Description("This month's total in one currency: that with the highest total. See costs for the others.")] long MonthlyCents,
    [property: Description("The currency of monthlyCents, here and in limits.")] string? Currency,
    [property: Description("This month's costs by currency.")] IReadOnlyList<CloudCost> Costs,
    IReadOnlyList<CloudTraffic> Traffic,
    IReadOnlyList<CloudAddress> ExtraAddresses,
    IReadOnlyList<CloudProviderStatus> Providers,
    [property: Description("Providers, regions and sizes that get no orders for now.")] IReadOnlyList<CloudPause> Pauses,
    [property: Description("Whether a restore or a recovery has paused automatic deletions.")] bool DeletionsPaused,
    [property: Description("Servers that have the fleet's labels, and belong to no order or member.")]
        IReadOnlyList<CloudServerResponse> UnknownServers
)
{
    [Description("What else holds up provisioning: a lack of capacity, unusable providers, and servers that wait.")]
    public IReadOnlyList<string>? Obstacles { get; init; }

    [Description("Null unless the request has checked the providers.")]
    public IReadOnlyList<CloudCheck>? Checks { get; init; }
}

internal sealed record CloudCheck(
    [property: Description("CLOUD or CLOUD/REGION.")] string Target,
    [property: OneOf(CloudCheck.Ok, CloudCheck.Note, CloudCheck.Failed, CloudCheck.Unreachable)] string State,
    [property: Description("The offer, or the cause and the remedy.")] string Message
)
{
    public const string Ok = "ok";
    public const string Note = "note";
    public const string Failed = "failed";
    public const string Unreachable = "unreachable";
}

internal sealed record CloudLimits(int Servers, int OrdersPerHour, int OrdersPerDay, long MonthlyCents, int DeletionsPerHour);

internal sealed record CloudProviderStatus(string Name, IReadOnlyList<string> Regions, int ManagedServers);

internal sealed record CloudPause(
    [property: Description("CLOUD, CLOUD/REGION or CLOUD/REGION/SIZE.")] string Target,
    DateTimeOffset EndsAt,
    string Reason
);

internal sealed record CloudServerResponse(
    [property: Description("What identifies it in requests.")] string Server,
    string? Name,
    string? Address,
    [property: Description("Null for an unknown server.")] string? OrderId,
    [property: OneOf("undecided", "kept", "deleting", "deleted")] string State
);

internal sealed record AllowDeletionsResponse(bool WasPaused, int DeletionsPerHour);

/// <summary>An order. After a failed attempt the fleet retries, and the fields describe the latest attempt.</summary>
internal sealed record OrderResponse(
    string Id,
    [property: OneOf(OrderResponse.InProgress, OrderResponse.Done, OrderResponse.Failed)] string State,
    [property: Description("The name of the new server.")] string? Server,
    string Cloud,
    string Region,
    long MonthlyCents,
    string? Replaces,
    [property: Description("The current activity or obstacle.")] string? Note,
    string? Failure,
    [property: Description("The stages of all attempts. New ones are appended.")] IReadOnlyList<OrderEvent> Events
)
{
    public const string InProgress = "in_progress";
    public const string Done = "done";
    public const string Failed = "failed";

    [Description("The checks of the providers. Null except in a dry run.")]
    public IReadOnlyList<CloudCheck>? Checks { get; init; }
}

internal sealed record OrderEvent(
    string Server,
    [property: OneOf("ordered", "created", "addressed", "reached", "installed", "joined", "serving", "moving", "deleting", "gone")]
        string Stage,
    DateTimeOffset ReachedAt,
    [property: Description("Time since the attempt began.")] double ElapsedSeconds,
    string Description
);

internal sealed record ScaleResponse(
    int RequestedServers,
    [property: Description("Servers that served or were ordered before this request.")] int PreviousServers,
    IReadOnlyList<OrderResponse> Orders,
    [property: Description("Servers that are deleted after waitSeconds. Only managed exit nodes qualify, so there may be too few.")]
        IReadOnlyList<string> Removed,
    int WaitSeconds
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(ContentRequest))]
[JsonSerializable(typeof(CloudConfigRequest))]
[JsonSerializable(typeof(CloudAccountRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(CloudServerRequest))]
[JsonSerializable(typeof(CreateOrderRequest))]
[JsonSerializable(typeof(CloudTestRequest))]
[JsonSerializable(typeof(CloudTestResponse))]
[JsonSerializable(typeof(GetOrderRequest))]
[JsonSerializable(typeof(ScaleRequest))]
[JsonSerializable(typeof(CloudsResponse))]
[JsonSerializable(typeof(AllowDeletionsResponse))]
[JsonSerializable(typeof(ScaleResponse))]
internal sealed partial class ProvisioningJson : JsonSerializerContext;
