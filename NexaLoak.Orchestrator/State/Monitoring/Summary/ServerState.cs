namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A server's state in one word.</summary>
internal enum ServerState
{
    /// <summary>The asked node can't know, or the server has never reported.</summary>
    Unknown,

    /// <summary>Not judged yet.</summary>
    New,

    /// <summary>Heard, and serving its users.</summary>
    Healthy,

    /// <summary>Heard, but its VPN service is down or fails its end-to-end checks.</summary>
    Down,

    /// <summary>Not heard, and not known to fail its users.</summary>
    Silent,

    /// <summary>Neither heard nor serving.</summary>
    Crashed,

    /// <summary>Well, but a censor keeps it from its users.</summary>
    Banned,

    /// <summary>An operator wants it out of the domain, however it is.</summary>
    Drained,
}
