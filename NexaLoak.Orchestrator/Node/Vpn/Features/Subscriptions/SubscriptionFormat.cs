using NexaLoak.Orchestrator.Features.Users.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Everything about an app that its subscription depends on. Exit nodes cache subscriptions by this record's text.</summary>
/// <param name="Form">The format.</param>
/// <param name="Core">The core that runs it; <c>null</c> for an app with a core of its own.</param>
/// <param name="ManagesCore">Whether the app gives that core a tunnel and a cache.</param>
internal sealed record SubscriptionFormat(SubscriptionForm Form, ClientCore? Core, bool ManagesCore = false);
