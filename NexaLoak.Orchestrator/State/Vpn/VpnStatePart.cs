using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class VpnStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Vpn = fleet.Vpn.ToRecord();
        snapshot.RealityKeys = fleet.RealityKeys.ToRecord();
        snapshot.DocumentUses.AddRange(fleet.DocumentUses.Select(use => use.Value.ToRecord(use.Key)));
        snapshot.Engine = fleet.Engine.ToRecord();
        snapshot.VpnRollout = fleet.VpnRollout.ToRecord();
        snapshot.RestartDrains.AddRange(fleet.RestartDrains);
        snapshot.Paths.AddRange(fleet.Paths.Select(server => server.Value.ToRecord(server.Key)));
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Vpn = VpnDocument.From(snapshot.Vpn),
            RealityKeys = RealityKeys.From(snapshot.RealityKeys),
            DocumentUses = FleetData.Empty.DocumentUses.AddRange(
                snapshot.DocumentUses.Select(use => KeyValuePair.Create(use.Node, DocumentUse.From(use)))
            ),
            Engine = FleetEngine.From(snapshot.Engine),
            VpnRollout = VpnRollout.From(snapshot.VpnRollout),
            RestartDrains = FleetData.Empty.RestartDrains.Union(snapshot.RestartDrains),
            Paths = FleetData.Empty.Paths.AddRange(snapshot.Paths.Select(one => KeyValuePair.Create(one.Server, ServerPaths.From(one)))),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            RealityKeys = fleet.RealityKeys with { Local = fleet.RealityKeys.Local.Remove(node.Name) },
            DocumentUses = fleet.DocumentUses.Remove(node.Name),
            Engine = fleet.Engine with { Offers = fleet.Engine.Offers.Remove(node.Name), Stocks = fleet.Engine.Stocks.Remove(node.Name) },
            VpnRollout = fleet.VpnRollout with { Steps = fleet.VpnRollout.Steps.Remove(node.Name) },
            RestartDrains = fleet.RestartDrains.Remove(node.Name),
            Paths = fleet.Paths.Remove(node.Name),
        };
}
