using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>When a rented server came to a stage, in milliseconds since 1970-01-01 UTC.</summary>
internal readonly record struct StageTime(MachineStage Stage, long UnixMs);
