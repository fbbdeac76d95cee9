using System.Globalization;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Serves subscriptions on an exit node: from a voter, or from memory while no voter answers.</summary>
internal sealed class ExitSubscriptions(IVoterSubscriptions voters, SubscriptionCache cache, FleetState state, TimeProvider time)
    : ISubscriptions
{
    // Many apps give up after ten seconds.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan TimeoutIfCached = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken)
    {
        // The network is not part of the key: a phone changes networks, and any order of the servers is better than none.
        string key = $"{query.Token}/{SubscriptionForms.For(query)}";

        // Read before the call, so that a change during the call invalidates the entry.
        FleetData before = state.View.Fleet;
        Subscription? answer;
        try
        {
            answer = await voters.FindAsync(query, Recall(key, query) is null ? Timeout : TimeoutIfCached, cancellationToken);
        }
        catch (OperatorException) when (Recall(key, query) is { } cached)
        {
            return cached with { Headers = new Dictionary<string, string>(cached.Headers) { ["profile-update-interval"] = "1" } };
        }

        // An exit node knows its users by number.
        if (
            answer is not null
            && before.Users.Users.GetValueOrDefault(answer.ServedUser.ToString(CultureInfo.InvariantCulture)) is { } user
        )
        {
            cache.Store(new CachedSubscription(key, answer, user, before.Vpn.Version, time.GetTimestamp()));
        }
        else
        {
            cache.Remove(key);
        }

        return answer;
    }

    private Subscription? Recall(string key, SubscriptionQuery query) =>
        cache.Find(key) is { } entry
        && entry.IsValid(state.View.Fleet, query.Token, time.GetUtcNow().ToUnixTimeMilliseconds(), time.GetElapsedTime(entry.StoredAt))
            ? entry.Answer
            : null;
}
