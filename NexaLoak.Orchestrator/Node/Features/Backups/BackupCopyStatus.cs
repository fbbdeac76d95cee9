using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Reports which changes have a backup off the servers.</summary>
internal sealed class BackupCopyStatus(BackupPlanReader plans) : IStatusSource
{
    /// <summary>The API's form of the state.</summary>
    public static BackupCopyResponse Of(FleetData fleet)
    {
        BackupCopies copies = fleet.BackupCopies;
        return new BackupCopyResponse(
            copies.Revision,
            BackupCopies.OnlyServer(fleet),
            Timestamp.OrNull(copies.UnsavedSinceUnixMs),
            Timestamp.OrNull(copies.CopiedUnixMs),
            copies.Destination == BackupDestination.Unspecified ? null : copies.Destination.ToString().ToLowerInvariant()
        );
    }

    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own) =>
        BackupAdvice.Of(fleet, plans.Current is { Upload: not null } or { TelegramChat: not null }) is { } advice ? [advice] : [];

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        BackupCommands.AreActive(fleet) && fleet.Secrets.Secrets.ContainsKey(SecretNames.Backup)
            ? status with
            {
                Backup = Of(fleet),
            }
            : status;
}
