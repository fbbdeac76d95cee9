namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>A chat service that also takes files.</summary>
internal interface IFileChat
{
    /// <summary>Sends a file to the chat with a numeric ID.</summary>
    /// <exception cref="ChatException">It did not arrive.</exception>
    Task SendFileAsync(string chat, ChatFile file, CancellationToken cancellationToken);
}
