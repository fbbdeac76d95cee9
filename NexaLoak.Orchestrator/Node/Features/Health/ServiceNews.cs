using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Finds what an observer has to tell the fleet: a pure function of what it has seen and of what the replicated state says.</summary>
internal static class ServiceNews
{
    /// <summary>The report to make; <c>null</c> when the state says it all.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="observer">Name of the node that reports.</param>
    /// <param name="term">The current term: a leader goes only by what was said to it.</param>
    /// <param name="services">What the node has seen.</param>
    public static Command? Of(FleetData fleet, string observer, ulong term, IEnumerable<ProbedService> services)
    {
        List<ProbedService> known = [.. services.Where(service => service.State != ServiceState.Unknown)];
        if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportServices))
        {
            List<ProbedService> changed = [.. known.Where(service => Said(service)?.State != service.State)];
            return changed.Count == 0 ? null : new Command { ReportHealth = new ReportHealth { Sightings = { changed.Select(Sighting) } } };
        }

        List<ProbedService> news = [.. known.Where(service =>
            Said(service) is not { } said || said.State != service.State || said.Term < term || (service.Answers && !IsKnownToAnswer(service)))];
        return news.Count == 0 ? null : new Command { ReportServices = new ReportServices { Observations = { news.Select(Observation) } } };

        ServiceReport? Said(ProbedService service) => fleet.Reports.GetValueOrDefault(new ReportKey(observer, service.Node));

        bool IsKnownToAnswer(ProbedService service) => fleet.Services.GetValueOrDefault(service.Node) is { Answers: true };
    }

    private static ServiceSighting Sighting(ProbedService service) =>
        new() { Target = service.Node, State = service.State, SinceUnixMs = service.SinceUnixMs };

    private static ServiceObservation Observation(ProbedService service) =>
        new() { Target = service.Node, IsUp = service.State == ServiceState.Up, SinceUnixMs = service.SinceUnixMs, Answers = service.Answers };
}
