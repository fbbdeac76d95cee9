namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>How the leader keeps the domain in line with the fleet.</summary>
internal sealed record ReconcilerOptions
{
    /// <summary>Id of this cluster: records of another one are never touched.</summary>
    public required string Cluster { get; init; }

    /// <summary>Time after which the domain is listed again although nothing has changed here.</summary>
    public TimeSpan RelistInterval { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Wait after a failure; doubled after each further one.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Longest wait after a failure, and the wait after one that only an operator can remedy.</summary>
    public TimeSpan MaxRetryInterval { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Longest duration of one request to the DNS provider.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How old the confirmation of leadership may be when a write is sent.</summary>
    public TimeSpan MaxConfirmationAge { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How many servers a name shows unless configured otherwise.</summary>
    public const int UsualMostPublished = 25;

    /// <summary>How many servers a name shows at most. The others are a reserve.</summary>
    public int MostPublished { get; init; } = UsualMostPublished;
}
