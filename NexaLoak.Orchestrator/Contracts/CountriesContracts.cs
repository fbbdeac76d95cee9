using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record CountryRequest(
    [property: Description("A two-letter code, or 'all' for the whole fleet.")] string Country,
    [property: Description("The DNS name that publishes its servers. The default is COUNTRY.DOMAIN.")] string? Name = null,
    [property: Description("The fleet provisions servers to reach this number.")] int? MinServers = null,
    [property: Description("Maximum number of published and of provisioned servers. Null or 0 for unlimited.")] int? MaxServers = null,
    [property: OneOf("spread", "least_connections", "round_robin", "weighted_latency", "random", "health_score")] string? Strategy = null,
    [property: Description("Whether the name publishes the servers that users in the country can reach, wherever those are.")]
        bool? ForUsers = null
) : PatchRequest;

internal sealed record DeleteCountryRequest(string Country);

internal sealed record CountryResponse(
    [property: Description("A two-letter code, or 'all' for the whole fleet.")] string Country,
    [property: Description("Its DNS name, if it has one.")] string? Name,
    IReadOnlyList<string> Servers,
    int ServingServers,
    int MinServers,
    [property: Description("Null for unlimited.")] int? MaxServers,
    bool ForUsers,
    long OnlineUsers,
    [property: OneOf("spread", "least_connections", "round_robin", "weighted_latency", "random", "health_score")] string Strategy,
    [property: Description("The server that the next user is assigned to.")] string? NextServer
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(CountryRequest))]
[JsonSerializable(typeof(DeleteCountryRequest))]
[JsonSerializable(typeof(Page<CountryResponse>))]
internal sealed partial class CountriesJson : JsonSerializerContext;
