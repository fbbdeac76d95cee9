namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>What somebody may do who uses the API.</summary>
[Flags]
internal enum Scopes
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>See how the fleet is, without its users.</summary>
    Read = 1,

    /// <summary>Run its servers: drain, replace, scale, settle bans.</summary>
    Operate = 2,

    /// <summary>See its users and their links, and manage them.</summary>
    Users = 4,

    /// <summary>Everything, secrets and other tokens too.</summary>
    Admin = 8,
}
