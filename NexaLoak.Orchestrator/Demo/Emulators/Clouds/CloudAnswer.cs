using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>An answer of an emulated provider.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Body">The JSON; <c>null</c> for an empty answer.</param>
internal sealed record CloudAnswer(int Status, JsonObject? Body);
