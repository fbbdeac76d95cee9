using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Announcements;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class AnnouncementsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Announcements = fleet.Announcements.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Announcements = FleetAnnouncements.From(snapshot.Announcements),
        };
}
