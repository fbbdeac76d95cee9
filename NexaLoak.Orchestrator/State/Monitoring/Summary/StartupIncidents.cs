using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>
/// Leaves out the outages of a server that has yet to serve: it joins before it has an engine or a config, and so has nothing to lose.
/// The state keeps them, because they are part of its hash.
/// </summary>
internal static class StartupIncidents
{
    /// <summary>The incidents without those outages and their ends, the oldest first.</summary>
    public static IEnumerable<Incident> Omit(IEnumerable<Incident> incidents)
    {
        HashSet<string> starting = [];
        HashSet<(string Server, IncidentKind End)> omitted = [];
        foreach (Incident incident in incidents)
        {
            switch (incident.Kind)
            {
                case IncidentKind.Registered:
                    starting.Add(incident.Node);
                    omitted.RemoveWhere(outage => outage.Server == incident.Node);
                    break;
                case IncidentKind.Healthy or IncidentKind.Recovered:
                    starting.Remove(incident.Node);
                    break;
            }

            if (starting.Contains(incident.Node) && EndOf(incident.Kind) is { } end)
            {
                omitted.Add((incident.Node, end));
            }
            else if (!omitted.Remove((incident.Node, incident.Kind)))
            {
                yield return incident;
            }
        }
    }

    private static IncidentKind? EndOf(IncidentKind outage) =>
        outage switch
        {
            IncidentKind.ServiceLost => IncidentKind.ServiceRestored,
            IncidentKind.ControlLost => IncidentKind.ControlRestored,
            IncidentKind.Crashed => IncidentKind.Recovered,
            _ => null,
        };
}
