using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Backups;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class BackupsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) =>
        snapshot.BackupCopies = fleet.BackupCopies == BackupCopies.None ? null : ToRecord(fleet.BackupCopies);

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        snapshot.BackupCopies is { } record ? fleet with { BackupCopies = From(record) } : fleet;

    private static BackupCopiesRecord ToRecord(BackupCopies copies) =>
        new()
        {
            Revision = copies.Revision,
            CopiedRevision = copies.CopiedRevision,
            UnsavedSinceUnixMs = copies.UnsavedSinceUnixMs,
            CopiedUnixMs = copies.CopiedUnixMs,
            Destination = copies.Destination,
            TelegramUnixMs = copies.TelegramUnixMs,
            TelegramScheduleUnixMs = copies.TelegramScheduleUnixMs,
        };

    private static BackupCopies From(BackupCopiesRecord record) =>
        new()
        {
            Revision = record.Revision,
            CopiedRevision = record.CopiedRevision,
            UnsavedSinceUnixMs = record.UnsavedSinceUnixMs,
            CopiedUnixMs = record.CopiedUnixMs,
            Destination = record.Destination,
            TelegramUnixMs = record.TelegramUnixMs,
            TelegramScheduleUnixMs = record.TelegramScheduleUnixMs,
        };
}
