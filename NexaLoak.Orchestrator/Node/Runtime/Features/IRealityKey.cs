namespace NexaLoak.Orchestrator.Features;

/// <summary>The fleet's REALITY private key. Thread-safe.</summary>
internal interface IRealityKey
{
    /// <summary>
    /// The key that a server should run; empty while no template uses it, or this server cannot read it. An exit node knows only its own.
    /// </summary>
    string KeyOn(string server);
}
