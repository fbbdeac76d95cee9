using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>What one node sees of another's service port.</summary>
/// <param name="State">Up or down.</param>
/// <param name="SinceUnixMs">Since when, by the observer's clock.</param>
/// <param name="Term">Term in which it was said last; 0 while the fleet does not keep it.</param>
internal sealed record ServiceReport(ServiceState State, long SinceUnixMs, ulong Term = 0);
