using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Serves subscriptions on an exit node: from a voter, or from memory if the answer is recent or no voter answers.</summary>
internal sealed class ExitSubscriptions(IVoterSubscriptions voters, SubscriptionCache cache, FleetState state, TimeProvider time)
    : ISubscriptions
{
    /// <summary>How many requests may wait for voters. It is below the site's connection limit, so cached answers never queue.</summary>
    public const int MaxWaiting = 768;

    // Only a voter can verify another panel's signature. Forged tokens must leave room for users that this node knows.
    private const int MaxWaitingIfUnverified = MaxWaiting / 2;

    // Many apps give up after ten seconds.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan TimeoutIfCached = TimeSpan.FromSeconds(2);

    private int _waiting;
    private volatile bool _hasLastCallFailed;

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public async Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken)
    {
        // Read before the call, so that a change during the call invalidates the entry.
        FleetData before = state.View.Fleet;
        FleetUser? known = before.Users.Find(query.Token, Now);

        // The network is not part of the key: a phone changes networks, and any order of the servers is better than none.
        SubscriptionFormat? form = SubscriptionForms.For(query.Agent, query.Form, query.Accept, PanelUrls.For(query.Token, known, before));
        string variant = form?.Form is SubscriptionForm.Page ? $"{query.Language}/{ClientSystem.Of(query.Agent)?.Name}" : "";

        // One device's answer must not admit another. Only a voter knows whose token another panel has signed.
        bool isPerDevice = known is null ? before.HardwareIdMode != HardwareIdMode.Off : HardwareIds.CountFor(before, known);
        string key = $"{query.Token}/{form}/{variant}{(isPerDevice ? $"/{before.HardwareIdMode}/{query.Device.Id}" : "")}";
        string origin = $"{query.Host}/{query.Network}/{query.Country}/{query.MayNeedIpv6}";
        if (
            cache.Find(key) is { } entry
            && entry.Origin == origin
            && entry.IsFresh(before, query.Token, Now, time.GetElapsedTime(entry.StoredAt))
        )
        {
            return entry.Answer;
        }

        // During an outage, one waiting request is enough to notice its end.
        Subscription? fallback = Recall(key, query);
        if (fallback is not null && _hasLastCallFailed && Volatile.Read(ref _waiting) > 0)
        {
            return fallback;
        }

        Subscription? answer;
        try
        {
            int maxWaiting = known is null && fallback is null ? MaxWaitingIfUnverified : MaxWaiting;
            answer = await AskAsync(query, maxWaiting, fallback is null ? Timeout : TimeoutIfCached, cancellationToken);
        }
        catch (OperatorException) when (Recall(key, query) is { } cached)
        {
            return cached;
        }

        if (form is not null && answer is not null && (before.Users.ByNumber.GetValueOrDefault(answer.ServedUser) ?? known) is { } user)
        {
            cache.Store(new CachedSubscription(key, answer, user, before.Vpn.Version, time.GetTimestamp()) { Origin = origin });
        }
        else
        {
            cache.Remove(key);
        }

        return answer;
    }

    private async Task<Subscription?> AskAsync(SubscriptionQuery query, int maxWaiting, TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            Subscription? answer =
                Interlocked.Increment(ref _waiting) <= maxWaiting
                    ? await voters.FindAsync(query, timeout, cancellation)
                    : throw new OperatorException("Too many requests are waiting for a voter.");
            _hasLastCallFailed = false;
            return answer;
        }
        catch (OperatorException)
        {
            _hasLastCallFailed = true;
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    private Subscription? Recall(string key, SubscriptionQuery query) =>
        cache.Find(key) is { } entry && entry.IsValid(state.View.Fleet, query.Token, Now, time.GetElapsedTime(entry.StoredAt))
            ? entry.Answer
            : null;
}
