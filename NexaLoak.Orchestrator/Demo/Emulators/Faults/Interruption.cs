namespace NexaLoak.Orchestrator.Demo.Emulators.Faults;

/// <summary>The end of a request that was not carried out.</summary>
/// <param name="Status">The status of the answer; <c>null</c> when the connection was dropped.</param>
internal sealed record Interruption(int? Status);
