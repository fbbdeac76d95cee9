using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record UpdateBrandingRequest(
    [property: Description("The name of the service, at most 64 characters. Null or empty for the domain.")] string? Title = null,
    [property: Description("A URL, a Telegram @name or an email address. Null or empty for none.")] string? SupportUrl = null,
    [property: Description("The app that the subscription page recommends. Null or empty for the default.")] string? App = null
) : PatchRequest;

internal sealed record BrandingResponse(
    [property: Description("Null if users see the domain.")] string? Title,
    string? SupportUrl,
    [property: Description("The recommended app. Null for the default.")] string? App,
    [property: Description("The apps that can be recommended.")] IReadOnlyList<string> AvailableApps
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(UpdateBrandingRequest))]
[JsonSerializable(typeof(BrandingResponse))]
internal sealed partial class BrandingJson : JsonSerializerContext;
