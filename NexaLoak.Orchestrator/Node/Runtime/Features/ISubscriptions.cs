namespace NexaLoak.Orchestrator.Features;

/// <summary>Answers phone apps and browsers that ask for a user's subscription.</summary>
internal interface ISubscriptions
{
    /// <summary>The answer; <c>null</c> when there is no such user or form.</summary>
    /// <exception cref="OperatorException">Nobody can tell at the moment.</exception>
    Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken);
}
