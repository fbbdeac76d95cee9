namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>What one probe of a service port showed.</summary>
internal enum ProbeResult
{
    /// <summary>Nothing about the service: the probing host itself could not ask.</summary>
    Inconclusive,

    /// <summary>A connection was accepted, and the service answered or closed it.</summary>
    Success,

    /// <summary>The connection was refused or not answered in time.</summary>
    Failure,

    /// <summary>A connection was accepted, if only by the system, and then nothing came: a failure of a service that is known to answer.</summary>
    Silence,
}
