namespace NexaLoak.Orchestrator.Features.Vpn.Planning;

/// <summary>
/// Decides what happens to this server's engine. A pure function. The steps run one at a time, so a trial sees the effect of its own change
/// only. Crashes and hangs are left to <see cref="Running.EngineSupervisor"/>.
/// </summary>
internal static class EnginePlanner
{
    /// <summary>Updates of the users alternate with the other steps, so that neither can hold up the other.</summary>
    public static EngineAction Next(EngineSituation now) =>
        now switch
        {
            { HasMissedUsers: true } => EngineAction.RestartForUsers,
            { AreUsersUpdated: false } => EngineAction.UpdateUsers,
            { Requests.Restart: true, HasDrain: false } => EngineAction.Drain,
            { Requests.Restart: true, IsDrained: true } => EngineAction.Restart,
            _ => NextChange(now),
        };

    // A new version may depend on the config, and its failure is final. A config that needs the new version is retried.
    private static EngineAction NextChange(EngineSituation now)
    {
        bool isRejected = now.TestedRollout is not null && now.TestedRollout == now.Requests.RejectedRollout;
        bool isCurrent = now.Wanted.Version == 0 || now.Applied.Covers(now.Wanted);
        return isRejected && now.RevertedRollout != now.TestedRollout ? EngineAction.RevertCandidate
            : now.HasPreviousConfig && (HasFailedTrial(now) || (!isCurrent && IsRolledBack(now))) ? EngineAction.RevertConfig
            : !isRejected && !isCurrent && now.Refused?.IsSameAs(now.Wanted) != true ? EngineAction.TryConfig
            : now.Requests.Version is { } change ? (change.IsRollback ? EngineAction.RevertVersion : EngineAction.TryVersion)
            : isCurrent && !isRejected ? EngineAction.Keep
            : EngineAction.Wait;
    }

    // A failed trial restores the previous config itself, unless the disk is full.
    private static bool HasFailedTrial(EngineSituation now) => ReferenceEquals(now.Applied, now.Stable);

    // Users must not wait for another test of the stable config.
    private static bool IsRolledBack(EngineSituation now) => !now.Wanted.IsOnTrial && now.Wanted.IsSameRevision(now.Stable);
}
