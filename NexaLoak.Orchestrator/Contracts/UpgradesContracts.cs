using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record UpgradeRequest(
    [property: Description("The package's version.")] string Version,
    [property: Description("The package's Debian architecture, such as amd64.")] string Architecture
);

internal sealed record UpgradeResponse(
    [property: OneOf("none", "running", "failed", "awaiting_finish")] string State,
    [property: Description("Null without a rollout, as after a manual upgrade.")] string? Version,
    DateTimeOffset? StartedAt,
    [property: Description("The server that installs the package, or has failed to.")] string? CurrentServer,
    string? Error,
    [property: Description("Servers that still have to install the package.")] IReadOnlyList<string> PendingServers,
    [property: Description("Servers whose version is too old for the fleet's features.")] IReadOnlyList<string> OutdatedServers
);

internal sealed record UpgradeFinishResponse(
    [property: Description("False if a failed rollout was abandoned instead.")] bool Activated,
    [property: Description("Why the new features stay off.")] string? Reason
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(UpgradeRequest))]
[JsonSerializable(typeof(UpgradeResponse))]
[JsonSerializable(typeof(UpgradeFinishResponse))]
internal sealed partial class UpgradesJson : JsonSerializerContext;
