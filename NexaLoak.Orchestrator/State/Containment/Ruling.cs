using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>A decision about one user. The default value means that there is none.</summary>
internal readonly record struct Ruling(RulingKind Kind, long SinceUnixMs)
{
    /// <summary>Whether the user gets no private server but the quarantine server.</summary>
    public bool IsQuarantine => Kind is RulingKind.QuarantinedByFleet or RulingKind.QuarantinedByOperator;
}
