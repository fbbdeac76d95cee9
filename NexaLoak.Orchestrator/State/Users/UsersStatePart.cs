using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class UsersStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Users = fleet.Users.ToRecord();
        snapshot.Devices = fleet.Devices.ToRecord();
        snapshot.HardwareIdMode = fleet.HardwareIdMode;
        snapshot.Plans.AddRange(fleet.Plans.Values.Select(plan => plan.ToRecord()));
        snapshot.ImportBaselines.AddRange(UserImports.Encode(fleet));
        snapshot.PanelLinks.AddRange(fleet.PanelLinks.Values);
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Users = FleetUsers.From(snapshot.Users),
            Devices = FleetDevices.From(snapshot.Devices),
            HardwareIdMode = snapshot.HardwareIdMode,
            Plans = FleetData.Empty.Plans.AddRange(
                snapshot.Plans.Select(plan => KeyValuePair.Create(UserNames.Fold(plan.Name), new Plan(plan.Name).With(plan)))
            ),
            ImportBaselines = UserImports.Decode(fleet, snapshot.ImportBaselines),
            PanelLinks = FleetData.Empty.PanelLinks.AddRange(snapshot.PanelLinks.Select(link => KeyValuePair.Create(link.Id, link))),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Devices = fleet.Devices.Without(node.Name).Judge(fleet.Users),
        };
}
