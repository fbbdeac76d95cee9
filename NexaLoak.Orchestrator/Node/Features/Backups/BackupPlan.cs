namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>For whom backups are sealed, and how often they are made.</summary>
/// <param name="Key">The public key of whoever can open them.</param>
/// <param name="Every">Time between two.</param>
/// <param name="Kept">How many each server that votes keeps.</param>
/// <param name="Upload">Where the leader puts each as well, the file's name behind it; <c>null</c> for nowhere.</param>
internal sealed record BackupPlan(byte[] Key, TimeSpan Every, int Kept, Uri? Upload)
{
    /// <summary>Nobody has said for whom.</summary>
    public static BackupPlan None { get; } = new([], TimeSpan.Zero, 0, null);

    /// <summary>The ID of the chat to which the Telegram bot sends a backup at the same interval; <c>null</c> for none.</summary>
    public string? TelegramChat { get; init; }
}
