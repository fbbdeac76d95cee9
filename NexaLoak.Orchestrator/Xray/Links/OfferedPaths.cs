using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>The inbounds of the stable VPN config as users reach them. They are derived again only after a change. Thread-safe.</summary>
/// <param name="stableSetup">Gives the revision whose links users get.</param>
internal sealed class OfferedPaths(Func<FleetData, AccessSetup> stableSetup)
{
    private readonly Lock _gate = new();
    private (ulong Version, ulong Secrets, string Engine) _revision;
    private OfferedLink[] _links = [];

    /// <summary>One link for each path; none if this node cannot read the config.</summary>
    public static OfferedLink[] Of(AccessSetup setup) =>
        [.. (AccessOffer.Of(setup)?.Paths ?? []).Select(links => Array.Find(links, link => link.Server is not null)).OfType<OfferedLink>()];

    /// <summary>The links of the stable config.</summary>
    public OfferedLink[] All(FleetData fleet)
    {
        lock (_gate)
        {
            (ulong, ulong, string) revision = (fleet.Vpn.Version, fleet.Secrets.Version, fleet.Engine.Name);
            if (fleet.Vpn.Version > 0 && revision != _revision)
            {
                (_links, _revision) = (Of(stableSetup(fleet)), revision);
            }

            return fleet.Vpn.Version > 0 ? _links : [];
        }
    }

    /// <summary>One link for each inbound that has only reserves. An engine does not tell which path a user has taken.</summary>
    public OfferedLink[] Reserves(FleetData fleet) =>
        [
            .. All(fleet)
                .GroupBy(link => link.Inbound)
                .Where(links => links.All(link => link.Server!.IsReserve))
                .Select(links => links.First())
                .Take(PathCommands.MaxReserves),
        ];
}
