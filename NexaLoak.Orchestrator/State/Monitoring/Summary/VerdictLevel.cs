namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Who has to act.</summary>
internal enum VerdictLevel
{
    /// <summary>Nobody.</summary>
    Well,

    /// <summary>The fleet, and it does.</summary>
    Handled,

    /// <summary>The operator: the fleet has done what it can.</summary>
    NeedsYou,
}
