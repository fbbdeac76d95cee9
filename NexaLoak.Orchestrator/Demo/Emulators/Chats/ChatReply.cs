namespace NexaLoak.Orchestrator.Demo.Emulators.Chats;

/// <summary>What the fleet has said in a chat.</summary>
/// <param name="Chat">Where: <c>telegram</c>, <c>discord</c> or <c>webhook</c>.</param>
/// <param name="Text">The text.</param>
/// <param name="Confirm">What to press or send to have it done; <c>null</c> when it is no question.</param>
internal sealed record ChatReply(string Chat, string Text, string? Confirm)
{
    /// <summary>The Telegram chat that got it; 0 for other services.</summary>
    public long Recipient { get; init; }

    /// <summary>Whether the service would fetch the links in it for a preview.</summary>
    public bool HasPreview { get; init; }

    /// <summary>The content of the attached file; <c>null</c> for none.</summary>
    public byte[]? File { get; init; }
}
