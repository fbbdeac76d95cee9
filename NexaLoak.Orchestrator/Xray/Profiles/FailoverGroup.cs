using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>What a user can choose in a profile. The app uses the first member that works.</summary>
/// <param name="Name">What the app shows.</param>
/// <param name="Members">The members in their order, with reserves last. Never empty.</param>
internal sealed record FailoverGroup(string Name, IReadOnlyList<ClientServer> Members);
