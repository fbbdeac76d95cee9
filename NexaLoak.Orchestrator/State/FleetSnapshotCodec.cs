using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// Turns a view into a <see cref="FleetSnapshot"/> and back. Its lists are ordered and it has no maps, so equal views have equal bytes.
/// </summary>
internal static class FleetSnapshotCodec
{
    /// <summary>All of a view.</summary>
    public static FleetSnapshot Encode(FleetView view)
    {
        FleetData fleet = view.Fleet;
        var snapshot = new FleetSnapshot
        {
            AppliedIndex = view.AppliedIndex,
            OperationsBegun = fleet.OperationsBegun,
            IncidentsSeen = fleet.IncidentsSeen,
            Domain = fleet.Domain.ToRecord(),
        };
        snapshot.Nodes.AddRange(fleet.Nodes.Values.Select(Record));
        snapshot.Reports.AddRange(fleet.Reports.Select(report => Record(report.Key, report.Value)));
        snapshot.Published.AddRange(fleet.Published.Select(published => Record(published.Key, published.Value)));
        snapshot.Operations.AddRange(fleet.Operations.Values.Select(Record));
        snapshot.Incidents.AddRange(fleet.Incidents.Select(Record));
        snapshot.AgreedKinds.AddRange(fleet.AgreedKinds);
        snapshot.Services.AddRange(fleet.Services.Select(service => service.Value.ToRecord(service.Key)));
        snapshot.Vpn = fleet.Vpn.ToRecord();
        snapshot.Names = fleet.Names.ToRecord();
        snapshot.DocumentUses.AddRange(fleet.DocumentUses.Select(use => use.Value.ToRecord(use.Key)));
        snapshot.Membership = fleet.Membership.ToRecord();
        snapshot.Secrets = fleet.Secrets.ToRecord();
        snapshot.Rollout = fleet.Rollout?.ToRecord();
        snapshot.Bans = fleet.Bans.ToRecord();
        snapshot.Ipv6.AddRange(fleet.Ipv6.Select(server => new Ipv6Record { Node = server.Key, Address = server.Value }));
        snapshot.Machines = fleet.Machines.ToRecord();
        snapshot.Users = fleet.Users.ToRecord();
        snapshot.Devices = fleet.Devices.ToRecord();
        snapshot.Traffic = fleet.Traffic.ToRecord();
        snapshot.Engine = fleet.Engine.ToRecord();
        snapshot.Access = fleet.Access.ToRecord();
        snapshot.Alerts = fleet.Alerts.ToRecord();
        snapshot.Pools = fleet.Pools.ToRecord();
        snapshot.Announcements = fleet.Announcements.ToRecord();
        snapshot.Relays = fleet.Relays.ToRecord();
        snapshot.Speeds.AddRange(fleet.Speeds.Select(server => server.Value.ToRecord(server.Key)));
        snapshot.Mesh = fleet.Mesh.ToRecord();
        snapshot.Guests.AddRange(FleetGuests.ToRecords(fleet.Guests));
        snapshot.Vitals.AddRange(fleet.Vitals.Select(server => server.Value.ToRecord(server.Key)));
        return snapshot;
    }

    /// <summary>The view that <see cref="Encode"/> was given.</summary>
    public static FleetView Decode(FleetSnapshot snapshot) => new(snapshot.AppliedIndex, new FleetData
    {
        Nodes = FleetData.Empty.Nodes.AddRange(snapshot.Nodes.Select(node => KeyValuePair.Create(node.Name, Node(node)))),
        Reports = FleetData.Empty.Reports.AddRange(snapshot.Reports.Select(report => KeyValuePair.Create(
            new ReportKey(report.Observer, report.Target), new ServiceReport(report.State, report.SinceUnixMs, report.Term)))),
        Published = FleetData.Empty.Published.AddRange(snapshot.Published.Select(published => KeyValuePair.Create(
            published.Address, new PublishedAddress(published.Node, published.Term)))),
        Operations = FleetData.Empty.Operations.AddRange(snapshot.Operations.Select(operation => KeyValuePair.Create(
            operation.Generation, Operation(operation)))),
        OperationsBegun = snapshot.OperationsBegun,
        Incidents = [.. snapshot.Incidents.Select(Incident)],
        IncidentsSeen = snapshot.IncidentsSeen,
        Domain = DomainStatus.From(snapshot.Domain),
        AgreedKinds = [.. snapshot.AgreedKinds],
        Services = FleetData.Empty.Services.AddRange(snapshot.Services.Select(service => KeyValuePair.Create(service.Name, ServiceVerdict.From(service)))),
        Vpn = VpnDocument.From(snapshot.Vpn),
        Names = FleetNames.From(snapshot.Names),
        DocumentUses = FleetData.Empty.DocumentUses.AddRange(snapshot.DocumentUses.Select(use => KeyValuePair.Create(use.Node, DocumentUse.From(use)))),
        Membership = FleetMembership.From(snapshot.Membership),
        Secrets = FleetSecrets.From(snapshot.Secrets),
        Rollout = Rollout.From(snapshot.Rollout),
        Bans = FleetBans.From(snapshot.Bans),
        Machines = FleetMachines.From(snapshot.Machines),
        Users = FleetUsers.From(snapshot.Users),
        Devices = FleetDevices.From(snapshot.Devices),
        Traffic = FleetTraffic.From(snapshot.Traffic),
        Engine = FleetEngine.From(snapshot.Engine),
        Access = FleetAccess.From(snapshot.Access),
        Alerts = FleetAlerts.From(snapshot.Alerts),
        Pools = FleetPools.From(snapshot.Pools),
        Announcements = FleetAnnouncements.From(snapshot.Announcements),
        Relays = FleetRelays.From(snapshot.Relays),
        Mesh = FleetMesh.From(snapshot.Mesh),
        Speeds = FleetData.Empty.Speeds.AddRange(snapshot.Speeds.Select(server => KeyValuePair.Create(server.Speed.Node, SpeedTest.From(server.Speed, server.UnixMs)))),
        Guests = FleetGuests.From(snapshot.Guests),
        Vitals = FleetData.Empty.Vitals.AddRange(snapshot.Vitals.Select(server => KeyValuePair.Create(server.Node, ServerVitals.From(server.Vitals, server.SeenUnixMs)))),
        Ipv6 = FleetData.Empty.Ipv6.AddRange(snapshot.Ipv6.Select(server => KeyValuePair.Create(server.Node, server.Address))),
    });

    private static NodeRecord Record(FleetNode node) => new()
    {
        Name = node.Name,
        RaftId = node.RaftId,
        Address = node.Address,
        ServicePort = (uint)node.ServicePort,
        ApiAddress = node.ApiAddress,
        RegisteredUnixMs = node.RegisteredUnixMs,
        Health = node.Health,
        HealthSinceUnixMs = node.HealthSinceUnixMs,
        Control = node.Control,
        ControlSinceUnixMs = node.ControlSinceUnixMs,
        ControlTerm = node.ControlTerm,
        Description = node.Profile.ToRecord(),
        RaftAddress = node.RaftAddress,
        DrainedUnixMs = node.DrainedUnixMs,
        RemovalDueUnixMs = node.RemovalDueUnixMs,
        SummonedUnixMs = node.SummonedUnixMs,
        IsBehindNat = node.IsBehindNat,
    };

    private static ReportRecord Record(ReportKey key, ServiceReport report) => new()
    {
        Observer = key.Observer,
        Target = key.Target,
        State = report.State,
        SinceUnixMs = report.SinceUnixMs,
        Term = report.Term,
    };

    private static PublishedRecord Record(string address, PublishedAddress published) => new()
    {
        Address = address,
        Node = published.Node,
        Term = published.Term,
    };

    private static OperationRecord Record(Operation operation) => new()
    {
        Generation = operation.Generation,
        Id = operation.Id,
        Kind = operation.Subject.Kind,
        Node = operation.Subject.Node,
        Address = operation.Subject.Address,
        RecordId = operation.Subject.RecordId,
        Reason = operation.Reason,
        State = operation.State,
        Term = operation.Term,
        Attempt = operation.Attempt,
        BegunUnixMs = operation.BegunUnixMs,
        ChangedUnixMs = operation.ChangedUnixMs,
        RetryUnixMs = operation.RetryUnixMs,
        Note = operation.Note,
        Domain = operation.Subject.Domain,
    };

    private static IncidentRecord Record(Incident incident) => new()
    {
        Number = incident.Number,
        TimeUnixMs = incident.TimeUnixMs,
        Kind = incident.Kind,
        Node = incident.Node,
        Address = incident.Address,
        Note = incident.Note,
    };

    private static FleetNode Node(NodeRecord record) => new()
    {
        Name = record.Name,
        RaftId = record.RaftId,
        Address = record.Address,
        ServicePort = (int)record.ServicePort,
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
    };

    private static Operation Operation(OperationRecord record) => new()
    {
        Generation = record.Generation,
        Id = record.Id,
        Subject = new OperationSubject(record.Kind, record.Node, record.Address, record.RecordId) { Domain = record.Domain },
        Reason = record.Reason,
        State = record.State,
        Term = record.Term,
        Attempt = record.Attempt,
        BegunUnixMs = record.BegunUnixMs,
        ChangedUnixMs = record.ChangedUnixMs,
        RetryUnixMs = record.RetryUnixMs,
        Note = record.Note,
    };

    private static Incident Incident(IncidentRecord record) => new(record.Number, record.TimeUnixMs, record.Kind, record.Node, record.Address) { Note = record.Note };
}
