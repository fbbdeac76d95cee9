using System.ComponentModel;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 parameters for changing a country. An absent one keeps its value.</summary>
internal sealed record V1CountryQuery(
    string Country,
    [property: Description("The DNS name that publishes its servers.")] string? Name = null,
    [property: Limit("min", "minimum", "minservers"), Description("The fleet provisions servers to reach this number.")] int? Least = null,
    [property: Limit("max", "maximum", "maxservers", "limit"), Description("Maximum number of servers; 0 for unlimited.")] int? Most = null,
    [property: Description("How servers are ranked.")] string? Strategy = null,
    [property: Description("Whether the name publishes the servers that users in the country can reach.")] bool? ForUsers = null
)
{
    /// <summary>The request with the same meaning.</summary>
    public CountryRequest ToRequest() =>
        new(Country, Name, Least, Most, Strategy is null ? null : StrategyWords.Of(CountryService.ParseStrategy(Strategy)), ForUsers);
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(V1CountryQuery))]
internal sealed partial class CountriesV1Json : JsonSerializerContext;
