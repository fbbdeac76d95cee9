namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>What a server does in the fleet.</summary>
internal enum ServerRole
{
    /// <summary>Holds the replicated state, and serves users.</summary>
    Voter,

    /// <summary>Serves users, and has no vote.</summary>
    Exit,

    /// <summary>Forwards users to the other servers. It runs no engine, and receives no secret.</summary>
    Entry,
}
