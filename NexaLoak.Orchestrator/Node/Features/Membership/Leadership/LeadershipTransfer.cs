using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Leadership;

/// <summary>Decides when this leader follows <see cref="LeaderChoice"/>, and transfers its leadership. One call at a time.</summary>
internal sealed partial class LeadershipTransfer(IRaft raft, TimeProvider time, ILogger<LeadershipTransfer> logger)
{
    // Each transfer makes the next one wait for a longer failure, so a provider that fails on and off causes only a few.
    private static readonly TimeSpan[] RequiredFailure =
    [
        TimeSpan.FromSeconds(10),
        TimeSpan.FromMinutes(1),
        TimeSpan.FromMinutes(5),
        TimeSpan.FromMinutes(30),
    ];

    private static readonly TimeSpan TransferMemory = TimeSpan.FromDays(1);

    // An attempt blocks proposals for up to an election timeout.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private readonly Queue<long> _transfers = new();
    private long? _candidateSeen;
    private long? _failedAttempt;

    /// <summary>Transfers the leadership if this node has it and a lasting failure, and another voter does better.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="watches">This voter's probes, by provider.</param>
    /// <param name="providers">All providers.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task ConsiderAsync(
        FleetData fleet,
        IReadOnlyDictionary<string, ProviderWatch> watches,
        IReadOnlyCollection<string> providers,
        CancellationToken cancellationToken
    )
    {
        while (_transfers.TryPeek(out long oldest) && time.GetElapsedTime(oldest) > TransferMemory)
        {
            _transfers.Dequeue();
        }

        TimeSpan required = RequiredFailure[Math.Min(_transfers.Count, RequiredFailure.Length - 1)];
        bool isPaused = _failedAttempt is { } attempt && time.GetElapsedTime(attempt) < RetryDelay;
        if (isPaused || Choose(Failures(long.MinValue)) is null)
        {
            _candidateSeen = null;
        }
        else if (_candidateSeen is not { } seen)
        {
            // The follower may only be the first to see the end of an outage, so the leader has to fail once more.
            _candidateSeen = time.GetTimestamp();
            foreach (ProviderWatch watch in watches.Values)
            {
                watch.Repeat();
            }
        }
        else if (Failures(seen) is var confirmed && Choose(confirmed) is { } target)
        {
            _candidateSeen = null;
            await TransferAsync(target, string.Join(" and ", confirmed.Select(ProviderCheck.Describe)), cancellationToken);
        }

        string[] Failures(long since) => [.. watches.Where(watch => watch.Value.HasFailed(required, since)).Select(watch => watch.Key)];

        FleetNode? Choose(string[] failures) => LeaderChoice.Better(fleet, failures, providers, Followers(fleet, raft.Status));
    }

    private static IEnumerable<ulong> Followers(FleetData fleet, RaftStatus status) =>
        from peer in status.Peers
        where status.Role == Role.Leader && (status.Configuration.IsVoter(peer.Id) || peer.Id.Value == fleet.Membership.Standby)
        orderby peer.Match descending
        select peer.Id.Value;

    private async Task TransferAsync(FleetNode target, string providers, CancellationToken cancellationToken)
    {
        LogTransfer(providers, target.Name);
        try
        {
            await raft.HandOverAsync(new NodeId(target.RaftId), time, cancellationToken);
            _transfers.Enqueue(time.GetTimestamp());
        }
        catch (Exception error) when (error is LeadershipTransferException or NotLeaderException)
        {
            _failedAttempt = time.GetTimestamp();
            LogFailed(target.Name, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "This server cannot use {Providers}, and transfers leadership to {Target}.")]
    private partial void LogTransfer(string providers, string target);

    [LoggerMessage(LogLevel.Warning, "Leadership was not transferred to {Target}: {Reason}")]
    private partial void LogFailed(string target, string reason);
}
