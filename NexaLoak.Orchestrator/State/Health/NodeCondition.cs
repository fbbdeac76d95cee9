namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>A node's condition in one word, for people.</summary>
internal enum NodeCondition
{
    /// <summary>Not judged yet.</summary>
    Unknown,

    /// <summary>Reachable, and not known to fail its users.</summary>
    Healthy,

    /// <summary>Reachable, but its service fails for a majority of the live nodes, or has not served for long enough since.</summary>
    ServiceDown,

    /// <summary>The leader does not hear it, yet it is not crashed: it may well serve its users, so it keeps its record.</summary>
    ControlUnreachable,

    /// <summary>Neither heard nor serving.</summary>
    Crashed,

    /// <summary>Well, but a censor keeps it from its users.</summary>
    Banned,
}
