using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class HealthStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Reports.AddRange(fleet.Reports.Select(report => Record(report.Key, report.Value)));
        snapshot.Ipv6Reports.AddRange(fleet.Ipv6Reports.Select(report => report.Value.ToRecord(report.Key)));
        snapshot.Services.AddRange(fleet.Services.Select(service => service.Value.ToRecord(service.Key)));
        snapshot.Checks.AddRange(fleet.Checks.Select(server => server.Value.ToRecord(server.Key)));
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Reports = FleetData.Empty.Reports.AddRange(
                snapshot.Reports.Select(report =>
                    KeyValuePair.Create(
                        new ReportKey(report.Observer, report.Target),
                        new ServiceReport(report.State, report.SinceUnixMs, report.Term)
                    )
                )
            ),
            Ipv6Reports = FleetData.Empty.Ipv6Reports.AddRange(snapshot.Ipv6Reports.Select(Ipv6Report.From)),
            Services = FleetData.Empty.Services.AddRange(
                snapshot.Services.Select(service => KeyValuePair.Create(service.Name, ServiceVerdict.From(service)))
            ),
            Checks = FleetData.Empty.Checks.AddRange(
                snapshot.Checks.Select(server => KeyValuePair.Create(server.Name, ServerChecks.From(server)))
            ),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Reports = fleet.Reports.RemoveRange(fleet.Reports.Keys.Where(key => key.Observer == node.Name || key.Target == node.Name)),
            Ipv6Reports = fleet.Ipv6Reports.RemoveRange(
                fleet.Ipv6Reports.Keys.Where(key => key.Observer == node.Name || key.Target == node.Name)
            ),
            Services = fleet.Services.Remove(node.Name),
            Checks = fleet.Checks.Remove(node.Name),
        };

    private static ReportRecord Record(ReportKey key, ServiceReport report) =>
        new()
        {
            Observer = key.Observer,
            Target = key.Target,
            State = report.State,
            SinceUnixMs = report.SinceUnixMs,
            Term = report.Term,
        };
}
