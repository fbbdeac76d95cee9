using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record NamedAddress(string Name, [property: Description("A public IPv4 address.")] string Address);

internal sealed record ServerAddressList(IReadOnlyList<NamedAddress> Servers);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ServerAddressList))]
internal sealed partial class AddressJson : JsonSerializerContext;
