namespace NexaLoak.Orchestrator.Features;

/// <summary>Gets subscriptions from the voters, for an exit node, which knows too little to write them.</summary>
internal interface IVoterSubscriptions
{
    /// <summary>A voter's answer; <c>null</c> when there is no such user or form.</summary>
    /// <exception cref="OperatorException">No voter could tell within the timeout.</exception>
    Task<Subscription?> FindAsync(SubscriptionQuery query, TimeSpan timeout, CancellationToken cancellationToken);
}
