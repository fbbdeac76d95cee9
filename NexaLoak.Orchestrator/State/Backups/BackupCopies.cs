using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Backups;

/// <summary>Which of the changes by operators and bots have a backup off the servers. Times are 0 for never.</summary>
internal sealed record BackupCopies
{
    /// <summary>Before the first change.</summary>
    public static BackupCopies None { get; } = new();

    /// <summary>Grows with each change. It is at least the change's time, so a restored fleet does not repeat a lost number.</summary>
    public long Revision { get; init; }

    /// <summary>The highest revision that a copy has.</summary>
    public long CopiedRevision { get; init; }

    /// <summary>The time of the oldest change that no copy has.</summary>
    public long UnsavedSinceUnixMs { get; init; }

    /// <summary>When the most complete copy was stored.</summary>
    public long CopiedUnixMs { get; init; }

    /// <summary>Where that copy is.</summary>
    public BackupDestination Destination { get; init; }

    /// <summary>When the Telegram bot last sent a backup.</summary>
    public long TelegramUnixMs { get; init; }

    /// <summary>When the schedule was set under which it did.</summary>
    public long TelegramScheduleUnixMs { get; init; }

    /// <summary>The only server that gets new changes; <c>null</c> if another voter or a standby is connected.</summary>
    public static string? OnlyServer(FleetData fleet) =>
        fleet.Nodes.Values.Where(node => fleet.Membership.Votes(node) && !fleet.Server(node).IsDisconnected).ToArray() is [var only]
            ? only.Name
            : null;
}
