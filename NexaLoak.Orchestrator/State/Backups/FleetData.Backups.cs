using NexaLoak.Orchestrator.Fleet.Backups;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of the Backups feature.
internal sealed partial record FleetData
{
    /// <summary>Which changes have a backup off the servers.</summary>
    public BackupCopies BackupCopies { get; init; } = BackupCopies.None;
}
