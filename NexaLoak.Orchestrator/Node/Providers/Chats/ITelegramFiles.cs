namespace NexaLoak.Orchestrator.Providers.Chats;

/// <summary>Lets other features send files through the bot of the alert config.</summary>
internal interface ITelegramFiles
{
    /// <summary>The bot; <c>null</c> if the config has none.</summary>
    IFileChat? Bot { get; }
}
