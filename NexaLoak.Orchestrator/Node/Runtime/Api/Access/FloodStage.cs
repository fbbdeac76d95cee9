namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>How far it has come with somebody who comes too fast.</summary>
internal enum FloodStage
{
    /// <summary>He does not.</summary>
    Welcome,

    /// <summary>He is told to wait.</summary>
    Refused,

    /// <summary>His connection is ended too.</summary>
    CutOff,

    /// <summary>He is not heard for a while.</summary>
    Banned,
}
