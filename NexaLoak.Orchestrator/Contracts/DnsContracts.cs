using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record SetDnsNameRequest(
    string Name,
    [property: Description("Give this name to users from now on. Otherwise a new name is a standby.")] bool Primary = false
) : ForceRequest;

internal sealed record RetireDnsNameRequest(
    string Name,
    [property: Description("Forget the name without deleting its records at the provider.")] bool LeaveRecords = false
) : ForceRequest;

/// <summary>An A record that points to a server of the fleet, and that the fleet has not created.</summary>
internal sealed record DnsRecordResponse(
    [property: Description("The DNS provider's ID.")] string Id,
    string Name,
    string Address,
    string? Server,
    bool Proxied,
    [property: Description("Adoption replaces it.")] string? Comment
);

internal sealed record DnsAdoptionResponse(
    IReadOnlyList<DnsRecordResponse> Records,
    [property: Description("False while the leader is still changing the records.")] bool Completed
);

internal sealed record DnsNameResponse(
    string Name,
    [property: OneOf("primary", "standby", "proxied", "admin", "retiring", "retired", "forgotten")]
    [property: Description("The records of a retiring name are being deleted. Those of a forgotten name remain.")]
        string State,
    [property: Description("What the operator should know or do. Null for a name that was retired.")]
        IReadOnlyList<string>? Warnings = null,
    [property: Description("Null if no user is affected.")] AccessImpact? Impact = null
);

internal sealed record AdminNameResponse(
    string Name,
    [property: Description("The base URL for shop bots, with its secret path. Null in a dry run.")] string? Url,
    IReadOnlyList<string> Warnings
);

internal sealed record DashboardRequest(
    [property: Description("The admin name. The default is the current one, or else a random name in the zone.")] string? Name = null,
    [property: Description("Also serve the operations that run scripts or programs on servers.")] bool AllowScripts = false
);

internal sealed record DashboardResponse(
    [property: Description("With its secret path. Null if the dashboard is not served there, and in a dry run.")] string? Url,
    bool AllowScripts,
    IReadOnlyList<string> Warnings
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(SetDnsNameRequest))]
[JsonSerializable(typeof(RetireDnsNameRequest))]
[JsonSerializable(typeof(Page<DnsRecordResponse>))]
[JsonSerializable(typeof(DnsAdoptionResponse))]
[JsonSerializable(typeof(Page<DnsNameResponse>))]
[JsonSerializable(typeof(AdminNameResponse))]
[JsonSerializable(typeof(DashboardRequest))]
[JsonSerializable(typeof(DashboardResponse))]
internal sealed partial class DnsJson : JsonSerializerContext;
