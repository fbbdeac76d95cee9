using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Makes a story of single incidents: what began, and how it ended.</summary>
internal static class Story
{
    /// <summary>The newest episodes, the newest first.</summary>
    public static ImmutableArray<Episode> Of(FleetData fleet, int most) =>
    [
        .. StartupIncidents.Omit(fleet.Incidents).Reverse()
            .Select(incident => Tell(fleet, incident) is { } episode ? episode with { Server = incident.Node } : null)
            .OfType<Episode>().Take(most),
    ];

    private static Episode? Tell(FleetData fleet, Incident incident)
    {
        List<Incident> later = [.. fleet.Incidents.Where(other => other.Node == incident.Node && other.Number > incident.Number)];
        return incident.Kind switch
        {
            IncidentKind.Registered => Begun("joined the fleet", "published in DNS", IncidentKind.Assigned, IncidentKind.Adopted),
            IncidentKind.Crashed => Begun("crashed", "recovered", IncidentKind.Recovered),
            IncidentKind.Drained => Begun("was drained", "back", IncidentKind.Undrained, IncidentKind.Removed),
            IncidentKind.Removed =>
                new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} left the fleet", "Removed by an operator"),
            IncidentKind.VoteGiven =>
                new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} became a voter", "Promoted automatically"),
            IncidentKind.VoteTaken =>
                new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} is no longer a voter",
                    "Replaced, removed or on standby"),
            IncidentKind.Rented => Begun($"was provisioned {incident.Note}", "serving", IncidentKind.Assigned),
            IncidentKind.Returned => new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} was deleted at its provider",
                incident.Note.Length > 0 ? Words.Sentence(incident.Note) : "No longer needed"),
            IncidentKind.ProgramRestarted =>
                new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} restarted a failed program", incident.Note),
            IncidentKind.Banned => Begun($"was banned, {incident.Note}", "reachable again", IncidentKind.Unbanned),
            IncidentKind.ServiceLost => Begun("lost its VPN service", "serving again", IncidentKind.ServiceRestored),

            // Silence is how a crash begins.
            IncidentKind.ControlLost when later.FirstOrDefault(other => other.Kind != IncidentKind.Unassigned)?.Kind != IncidentKind.Crashed =>
                Begun("lost contact with the fleet", "reconnected", IncidentKind.ControlRestored),
            _ => null,
        };

        Episode Begun(string what, string ended, params IncidentKind[] ends)
        {
            int end = later.FindIndex(other => ends.Contains(other.Kind));

            // What comes after the end belongs to another episode.
            Incident? left = later.Take(end).FirstOrDefault(other => other.Kind == IncidentKind.Unassigned);
            string? outcome = end < 0 ? null : left is null ? Capital(After(ended, later[end]))
                : $"{After("Removed from DNS", left)}, {After(ended, later[end])}";
            return new Episode(incident.TimeUnixMs, incident.Kind, $"{incident.Node} {what}", outcome)
            {
                EndedUnixMs = end < 0 ? 0 : later[end].TimeUnixMs,
            };
        }

        string After(string what, Incident other) => $"{what} after {Words.Duration(other.TimeUnixMs - incident.TimeUnixMs)}";
    }

    private static string Capital(string text) => $"{char.ToUpperInvariant(text[0])}{text[1..]}";
}
