using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>What people read about the past.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class StoryTests
{
    private const long Minute = 60_000;
    private const long Day = 1_440 * Minute;

    [Test]
    public void An_episode_takes_nothing_from_a_later_one() => Assert.That(
        Outcomes(
            (0, IncidentKind.Crashed),
            (5 * Minute, IncidentKind.Recovered),
            (9 * Day, IncidentKind.Crashed),
            (9 * Day + 10_000, IncidentKind.Unassigned),
            (9 * Day + 7 * Minute, IncidentKind.Recovered),
            (10 * Day, IncidentKind.ServiceLost)),
        Is.EqualTo((string?[])[null, "Removed from DNS after 10 s, recovered after 7 min", "Recovered after 5 min"]));

    [Test]
    public void A_server_is_in_the_domain_from_its_first_record_on() => Assert.That(
        Outcomes((0, IncidentKind.Registered), (2_000, IncidentKind.Assigned), (9 * Day, IncidentKind.Adopted)),
        Is.EqualTo((string?[])["Published in DNS after 2 s"]));

    [TestCase("ServiceLost", "")]
    [TestCase("ServiceLost Healthy ServiceRestored ServiceLost ServiceRestored", "Healthy ServiceLost ServiceRestored")]
    [TestCase("ControlLost Crashed ControlRestored Recovered Crashed Recovered", "Crashed Recovered")]
    [TestCase("Crashed Removed Registered Healthy Crashed Recovered", "Removed Registered Healthy Crashed Recovered")]
    public void A_server_has_no_outage_before_it_first_serves(string afterJoining, string shown)
    {
        IEnumerable<Incident> incidents =
            $"Registered {afterJoining}".Split(' ').Select(kind => new Incident(1, 0, Enum.Parse<IncidentKind>(kind), "n1", ""));

        Assert.That(string.Join(' ', StartupIncidents.Omit(incidents).Skip(1).Select(incident => incident.Kind)), Is.EqualTo(shown));
    }

    [Test]
    public void A_new_server_has_only_joined() => Assert.That(
        Outcomes((0, IncidentKind.Registered), (1, IncidentKind.ServiceLost), (2, IncidentKind.Healthy), (9_000, IncidentKind.Assigned)),
        Is.EqualTo((string?[])["Published in DNS after 9 s"]));

    private static string?[] Outcomes(params (long Time, IncidentKind Kind)[] incidents)
    {
        FleetData fleet = incidents.Aggregate(
            FleetData.Empty, (before, incident) => before.WithIncident(incident.Kind, FleetBuilder.Time + incident.Time, "n1", "10.0.0.1"));
        return [.. Story.Of(fleet, most: 10).Select(episode => episode.Outcome)];
    }
}
