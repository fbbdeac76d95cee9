using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>A service that many people share. It counts each test, so its routine rounds are rare, and suspects are retested.</summary>
internal interface ISharedSource : IReachSource
{
    /// <summary>The unspent share of this hour's free quota; 1 if that is unknown, or if the operator pays for more.</summary>
    double QuotaLeft => 1;

    /// <summary>The time between two routine rounds with this many targets.</summary>
    TimeSpan IntervalFor(int targets);

    /// <summary>How much of the free quota such rounds use; <c>null</c> if the service publishes none.</summary>
    ReachQuota? QuotaFor(int targets, TimeSpan interval) => null;

    /// <summary>Tests the targets from the networks of earlier rounds, as far as those still have probes.</summary>
    Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> targets, IReadOnlyList<Observer> kept, CancellationToken cancellationToken) =>
        LookAsync(targets, cancellationToken);
}
