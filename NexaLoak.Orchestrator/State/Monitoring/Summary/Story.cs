using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Makes a story of single incidents: what began, and how it ended.</summary>
internal static class Story
{
    /// <summary>The newest episodes, the newest first.</summary>
    public static ImmutableArray<Episode> Of(FleetData fleet, int most) =>
    [
        .. fleet.Incidents.Reverse().Select(incident => Tell(fleet, incident)).OfType<Episode>().Take(most),
    ];

    private static Episode? Tell(FleetData fleet, Incident incident)
    {
        List<Incident> later = [.. fleet.Incidents.Where(other => other.Node == incident.Node && other.Number > incident.Number)];
        return incident.Kind switch
        {
            IncidentKind.Registered => Begun("joined the fleet", "in the domain", IncidentKind.Assigned, IncidentKind.Adopted),
            IncidentKind.Crashed => Begun("crashed", "well again", IncidentKind.Recovered),
            IncidentKind.Drained => Begun("was drained", "back", IncidentKind.Undrained, IncidentKind.Removed),
            IncidentKind.Removed => new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} left the fleet", "By an operator's wish"),
            IncidentKind.VoteGiven => new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} came to vote", "By the fleet's choice"),
            IncidentKind.VoteTaken => new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} votes no more", "Replaced, or removed"),
            IncidentKind.Rented => Begun($"was rented {incident.Note}", "serving", IncidentKind.Assigned),
            IncidentKind.Returned => new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} was given back to its provider", incident.Note.Length > 0 ? Words.Sentence(incident.Note) : "Not needed any more"),
            IncidentKind.Banned => Begun($"was banned, {incident.Note}", "reached again", IncidentKind.Unbanned),
            IncidentKind.ServiceLost => Begun("lost its VPN service", "serving again", IncidentKind.ServiceRestored),

            // Silence is how a crash begins.
            IncidentKind.ControlLost when later.FirstOrDefault(other => other.Kind != IncidentKind.Unassigned)?.Kind != IncidentKind.Crashed =>
                Begun("was not heard by the fleet", "heard again", IncidentKind.ControlRestored),
            _ => null,
        };

        Episode Begun(string what, string ended, params IncidentKind[] ends)
        {
            int end = later.FindIndex(other => ends.Contains(other.Kind));

            // What comes after the end belongs to another episode.
            Incident? left = later.Take(end).FirstOrDefault(other => other.Kind == IncidentKind.Unassigned);
            string? outcome = end < 0 ? null : left is null ? Capital(After(ended, later[end])) : $"{After("Out of the domain", left)}, {After(ended, later[end])}";
            return new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} {what}", outcome);
        }

        string After(string what, Incident other) => $"{what} after {Words.Duration(other.TimeUnixMs - incident.TimeUnixMs)}";
    }

    private static string Capital(string text) => $"{char.ToUpperInvariant(text[0])}{text[1..]}";
}
