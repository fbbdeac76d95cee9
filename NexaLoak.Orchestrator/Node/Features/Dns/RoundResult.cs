using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>How a round ended: with a content that needs no change now, with a failure, or with neither, when it has to start again.</summary>
/// <param name="Content">The content.</param>
/// <param name="Plan">The plan without changes that the content led to.</param>
/// <param name="Failure">Why nothing more can be done for now.</param>
internal readonly record struct RoundResult(DomainContent? Content, DomainPlan? Plan, DnsException? Failure)
{
    /// <summary>Nothing is left to do.</summary>
    public static RoundResult Settled(DomainContent content, DomainPlan plan) => new(content, plan, null);

    /// <summary>Nothing more can be done for now.</summary>
    public static RoundResult Failed(DnsException failure) => new(null, null, failure);

    /// <summary>The domain has to be listed anew.</summary>
    public static RoundResult Again => default;
}
