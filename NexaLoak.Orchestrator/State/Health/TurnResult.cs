namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>What a server that has a staged change shows about that change.</summary>
internal enum TurnResult
{
    /// <summary>The server serves users with the change.</summary>
    Serves,

    /// <summary>The server did not serve before its turn either. It neither stops the change nor proves it.</summary>
    Unproven,

    /// <summary>The server has stopped serving, and may still recover. No other server gets the change meanwhile.</summary>
    Waiting,

    /// <summary>The server has not recovered. The change stops, and the server rolls back.</summary>
    Failed,
}
