using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>What people read about the fleet: the same words from the command, the API, the dashboard and the log.</summary>
/// <param name="Verdict">Who has to act, and why.</param>
/// <param name="Servers">Every server by name, also members that have never reported.</param>
internal sealed record FleetSummary(Verdict Verdict, ImmutableArray<ServerSummary> Servers)
{
    /// <summary>The causes that the verdict sums up, the gravest first, and then their effects; empty when all is well.</summary>
    public ImmutableArray<Verdict> Problems { get; init; } = [];

    /// <summary>Sums up the state as the node with the given view can: a pure function.</summary>
    public static FleetSummary Of(FleetData fleet, NodeView view)
    {
        if (view.IsExit)
        {
            return ExitReview.Of(fleet, view);
        }

        ImmutableArray<ServerSummary> servers = view.IsFresh ? ServerReview.Fresh(fleet, view) : ServerReview.Old(fleet, view);
        ImmutableArray<Verdict> problems = Findings.All(fleet, view, servers);

        // A failure that has removed no server is one finding for the fleet, and not one for each row.
        ImmutableArray<ServerSummary> rows = [.. servers.Select(server => CheckFindings.WithLastingFailure(fleet, server, view.NowUnixMs))];
        return new FleetSummary(Findings.Sum(problems, view, servers), rows) { Problems = problems };
    }

    /// <summary>When anything in the state changed last; 0 for an empty one.</summary>
    public static long LastChangeUnixMs(FleetData fleet) => new[]
    {
        fleet.Domain.ListedUnixMs,
        fleet.Domain.FailingSinceUnixMs,
        fleet.Vpn.SetUnixMs,
        fleet.Incidents.IsEmpty ? 0 : fleet.Incidents[^1].TimeUnixMs,
        fleet.Operations.Values.Max(operation => (long?)operation.ChangedUnixMs) ?? 0,
        fleet.Reports.Values.Max(report => (long?)report.SinceUnixMs) ?? 0,
    }.Max();
}
