using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record PresetRequest(
    [property: OneOf("reality", "tls")] string Name,
    [property: Description("reality: the site to imitate, as HOST or HOST:PORT, or 'own' for the node's own. Absent: as now, or 'own'.")]
        string? Target = null,
    [property: OneOf("allow", "refuse"), Description("reality: whether clients such as sing-box get in. Absent: as now, or 'refuse'.")]
        string? OlderClients = null
) : ForceRequest;

internal sealed record PresetResponse([property: Description("The VPN config template, for setVpnTemplate.")] string Content);

internal sealed record PresetUpdateResponse(
    [property: Description("The result of setting the preset's template.")] VpnTemplateUpdateResponse Template,
    [property: Description("What the operator should know about links and clients.")] IReadOnlyList<string> Notes
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PresetRequest))]
[JsonSerializable(typeof(PresetResponse))]
[JsonSerializable(typeof(PresetUpdateResponse))]
internal sealed partial class PresetJson : JsonSerializerContext;
