using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.Journal;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;

namespace NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.Control;

/// <summary>The JSON of the emulator's own paths.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(FaultRule))]
[JsonSerializable(typeof(FaultState))]
[JsonSerializable(typeof(FaultState[]))]
[JsonSerializable(typeof(ControlError))]
[JsonSerializable(typeof(IReadOnlyList<JournalEntry>))]
internal sealed partial class EmulatorJsonContext : JsonSerializerContext;
