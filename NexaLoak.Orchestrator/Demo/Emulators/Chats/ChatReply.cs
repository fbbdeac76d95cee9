namespace NexaLoak.Orchestrator.Demo.Emulators.Chats;

/// <summary>What the fleet has said in a chat.</summary>
/// <param name="Chat">Where: <c>telegram</c> or <c>discord</c>.</param>
/// <param name="Text">The text.</param>
/// <param name="Confirm">What to press or send to have it done; <c>null</c> when it is no question.</param>
internal sealed record ChatReply(string Chat, string Text, string? Confirm);
