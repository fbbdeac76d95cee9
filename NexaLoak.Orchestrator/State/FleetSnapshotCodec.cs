using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// Turns a view into a <see cref="FleetSnapshot"/> and back. Its lists are ordered and it has no maps, so equal views have equal bytes.
/// </summary>
internal static class FleetSnapshotCodec
{
    /// <summary>All of a view.</summary>
    public static FleetSnapshot Encode(FleetView view)
    {
        FleetData fleet = view.Fleet;
        var snapshot = new FleetSnapshot { AppliedIndex = view.AppliedIndex, IncidentsSeen = fleet.IncidentsSeen };
        snapshot.Incidents.AddRange(fleet.Incidents.Select(Record));
        foreach (IStatePart part in StateParts.All)
        {
            part.Encode(fleet, snapshot);
        }

        return snapshot;
    }

    /// <summary>The view that <see cref="Encode"/> was given.</summary>
    public static FleetView Decode(FleetSnapshot snapshot)
    {
        var common = new FleetData { Incidents = [.. snapshot.Incidents.Select(Incident)], IncidentsSeen = snapshot.IncidentsSeen };
        return new FleetView(snapshot.AppliedIndex, StateParts.All.Aggregate(common, (fleet, part) => part.Decode(fleet, snapshot)));
    }

    private static IncidentRecord Record(Incident incident) => new()
    {
        Number = incident.Number,
        TimeUnixMs = incident.TimeUnixMs,
        Kind = incident.Kind,
        Node = incident.Node,
        Address = incident.Address,
        Note = incident.Note,
    };

    private static Incident Incident(IncidentRecord record) => new(record.Number, record.TimeUnixMs, record.Kind, record.Node, record.Address) { Note = record.Note };
}
