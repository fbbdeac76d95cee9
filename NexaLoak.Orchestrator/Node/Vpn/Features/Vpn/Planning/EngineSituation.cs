namespace NexaLoak.Orchestrator.Features.Vpn.Planning;

/// <summary>Everything that <see cref="EnginePlanner"/> decides by.</summary>
/// <param name="Wanted">What the fleet wants here.</param>
/// <param name="Applied">What was applied last.</param>
/// <param name="Stable">The same, except for a candidate that has yet to pass its checks.</param>
/// <param name="Requests">What other controllers have asked for.</param>
internal sealed record EngineSituation(WantedService Wanted, WantedService Applied, WantedService Stable, PendingRequests Requests)
{
    /// <summary>Whether the previous step has updated the users.</summary>
    public bool AreUsersUpdated { get; init; }

    /// <summary>Whether the engine has missed a change that its config file has.</summary>
    public bool HasMissedUsers { get; init; }

    /// <summary>What could not be applied, until its retry is due.</summary>
    public WantedService? Refused { get; init; }

    /// <summary>Whether the config from before a trial is still on the disk.</summary>
    public bool HasPreviousConfig { get; init; }

    /// <summary>The number of the rollout that tests its candidate here.</summary>
    public ulong? TestedRollout { get; init; }

    /// <summary>The number of the last rollout whose candidate was reverted here.</summary>
    public ulong? RevertedRollout { get; init; }

    /// <summary>Whether the drain before the operator's restart has begun.</summary>
    public bool HasDrain { get; init; }

    /// <summary>Whether that drain has no more connections to wait for.</summary>
    public bool IsDrained { get; init; }
}
