using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>What somebody says.</summary>
/// <param name="Id">What tells it from all others of its service.</param>
/// <param name="Author">Who, as the service names him.</param>
/// <param name="Scopes">What the operator lets him do.</param>
/// <param name="Text">The text.</param>
internal sealed record ChatMessage(string Id, string Author, Scopes Scopes, string Text)
{
    /// <summary>Whether only the sender can read the answer.</summary>
    public bool IsPrivate { get; init; }
}
