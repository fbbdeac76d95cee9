using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class MembershipStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Nodes.AddRange(fleet.Nodes.Values.Select(Record));
        snapshot.AgreedKinds.AddRange(fleet.AgreedKinds);
        snapshot.Membership = fleet.Membership.ToRecord();
        snapshot.ProviderAccess.AddRange(fleet.ProviderAccess.ToRecords());
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Nodes = FleetData.Empty.Nodes.AddRange(snapshot.Nodes.Select(node => KeyValuePair.Create(node.Name, Node(node)))),
            AgreedKinds = [.. snapshot.AgreedKinds],
            Membership = FleetMembership.From(snapshot.Membership),
            ProviderAccess = ProviderAccess.From(snapshot.ProviderAccess),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            ProviderAccess = fleet.ProviderAccess.Without(node),
        };

    private static NodeRecord Record(FleetNode node) =>
        new()
        {
            Name = node.Name,
            RaftId = node.RaftId,
            Address = node.Address,
            FormerAddress = node.FormerAddress,
            Requested = node.Requested?.ToRecord(),
            LastIpv6 = node.LastIpv6,
            MustProveIpv6 = node.MustProveIpv6,
            ServicePort = (uint)node.ServicePort,
            FormerPort = (uint)node.FormerPort,
            PortChangedUnixMs = node.PortChangedUnixMs,
            ApiAddress = node.ApiAddress,
            RegisteredUnixMs = node.RegisteredUnixMs,
            Health = node.Health,
            HealthSinceUnixMs = node.HealthSinceUnixMs,
            Control = node.Control,
            ControlSinceUnixMs = node.ControlSinceUnixMs,
            ControlTerm = node.ControlTerm,
            Description = node.ReportedProfile.ToRecord(),
            Title = node.Title,
            Country = node.Assigned.Country,
            RaftAddress = node.RaftAddress,
            DrainedUnixMs = node.DrainedUnixMs,
            RemovalDueUnixMs = node.RemovalDueUnixMs,
            SummonedUnixMs = node.SummonedUnixMs,
            IsBehindNat = node.IsBehindNat,
            IsEntry = node.IsEntry,
            WasAlwaysEntry = node.WasAlwaysEntry,
        };

    private static FleetNode Node(NodeRecord record) =>
        new FleetNode
        {
            Name = record.Name,
            RaftId = record.RaftId,
            Address = record.Address,
            FormerAddress = record.FormerAddress,
            Requested = AddressRequest.From(record.Requested),
            LastIpv6 = record.LastIpv6,
            MustProveIpv6 = record.MustProveIpv6,
            ServicePort = (int)record.ServicePort,
            FormerPort = (int)record.FormerPort,
            PortChangedUnixMs = record.PortChangedUnixMs,
            ApiAddress = record.ApiAddress,
            RegisteredUnixMs = record.RegisteredUnixMs,
            Health = record.Health,
            HealthSinceUnixMs = record.HealthSinceUnixMs,
            Control = record.Control,
            ControlSinceUnixMs = record.ControlSinceUnixMs,
            ControlTerm = record.ControlTerm,
            Profile = ServerProfile.From(record.Description),
            RaftAddress = record.RaftAddress,
            DrainedUnixMs = record.DrainedUnixMs,
            RemovalDueUnixMs = record.RemovalDueUnixMs,
            SummonedUnixMs = record.SummonedUnixMs,
            IsBehindNat = record.IsBehindNat,
            IsEntry = record.IsEntry,
            WasAlwaysEntry = record.WasAlwaysEntry,
        }.WithLocation(new AssignedLocation(record.Title, record.Country));
}
