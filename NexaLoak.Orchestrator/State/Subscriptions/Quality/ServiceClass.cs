namespace NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;

/// <summary>How well a server serves a network, the best first.</summary>
internal enum ServiceClass
{
    /// <summary>No other server is known to be clearly better.</summary>
    Good,

    /// <summary>Its round trips are much longer than another server's.</summary>
    Far,

    /// <summary>It is throttled or loses packets, and another server is not.</summary>
    Slow,
}
