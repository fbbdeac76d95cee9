using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Derives this server's paths from the VPN config, because the engine's own config lacks them. Thread-safe.</summary>
internal sealed class PathSource(FleetState state, VpnConfigurator configurator, VpnSite site, EngineSupervisor supervisor)
{
    private readonly Lock _gate = new();
    private (VpnDocument Config, string Address, int Runs)? _inputs;
    private PublishedPaths _paths = PublishedPaths.None;

    /// <summary>There are none until an upgrade is finished, so that a path which was already broken does not roll it back.</summary>
    /// <exception cref="OperatorException">A file or a key that the config needs is missing.</exception>
    public PublishedPaths Read()
    {
        FleetData fleet = state.View.Fleet;
        (VpnDocument Config, string Address, int) inputs = (fleet.DocumentOn(site.Node), configurator.AddressIn(fleet), supervisor.Runs);
        lock (_gate)
        {
            if (inputs != _inputs && inputs.Config.Version > 0 && FleetVersion.IsActive(fleet, 6))
            {
                (_paths, _inputs) = (Derive(fleet, inputs.Config, inputs.Address), inputs);
            }

            return _paths;
        }
    }

    private PublishedPaths Derive(FleetData fleet, VpnDocument config, string address)
    {
        JsonObject root = configurator.Fill(OperatorDocument.Parse(config.Text, "the VPN config"), fleet);
        IReadOnlyList<string> names = configurator.NamesIn(fleet);
        var parser = new InboundParser(address, names[0], configurator.EngineOf(site.Node, fleet));

        // The check user has the settings of each inbound's first client.
        IEnumerable<ClientServer> entries =
            from inbound in root.UserInbounds
            from links in OfferedLink.In(inbound, parser)
            let entry = links[0].Server
            where entry is not null && entry.CheckName != entry.Source.Inbound
            select entry with
            {
                HasFixedHost = entry.Host != address && !names.Contains(entry.Host),
            };
        IPAddress proxy = site.ReachableAs(address);
        return new PublishedPaths([.. entries], proxy, IsBehindNat: proxy.ToString() != address);
    }
}
