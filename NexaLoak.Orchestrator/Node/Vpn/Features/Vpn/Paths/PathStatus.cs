using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Adds the <see cref="PathReview"/> to a voter's status.</summary>
internal sealed class PathStatus(OfferedPaths paths) : IStatusSource
{
    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        own.IsFresh ? status with { PathNotes = [.. Advise(fleet, own).Select(advice => advice.Text.Text)] } : status;

    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own) => PathReview.Notes(fleet, paths.All(fleet));

    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet)
    {
        if (!own.IsFresh || paths.All(fleet) is not [_, ..] links)
        {
            return own;
        }

        return own with
        {
            ArePathsUntested = links.All(link => PathReview.LeadsOutside(fleet, link)),
            BlockedPath = PathReview.BlockedPath(fleet, links),
            PathFindings = [.. ClosedPaths.Findings(fleet, links), .. FurtherPaths.Findings(fleet, links, own.NowUnixMs)],
            RemedyForUdp = ClosedPaths.RemedyForUdp(fleet, links),
        };
    }
}
