using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Demo.Events;

namespace NexaLoak.Orchestrator.Demo.Reporting;

/// <summary>The JSON of what happens in the demo.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DemoEvent))]
internal sealed partial class DemoJson : JsonSerializerContext;
