using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>The JSON of Globalping's answers.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(GlobalpingMeasurement))]
internal sealed partial class GlobalpingJson : JsonSerializerContext;
