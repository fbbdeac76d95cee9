namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>What the fleet says.</summary>
/// <param name="Text">The text.</param>
/// <param name="Confirm">What to say to have it done, when it is a question; <c>null</c> for none.</param>
internal sealed record ChatAnswer(string Text, string? Confirm = null);
