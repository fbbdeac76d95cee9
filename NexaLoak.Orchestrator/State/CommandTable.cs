using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Every kind of command, with its handler and who may send it. Each feature declares its rows in its own folder.</summary>
internal static class CommandTable
{
    private static readonly Dictionary<Command.KindOneofCase, CommandDefinition> ByKind = new[]
    {
        AccessCommandTable.Rows,
        AlertCommandTable.Rows,
        AnnouncementCommandTable.Rows,
        BackupCommands.Rows,
        BanCommandTable.Rows,
        ClockCommandTable.Rows,
        ContainmentCommandTable.Rows,
        DomainCommandTable.Rows,
        HealthCommandTable.Rows,
        ImportCommandTable.Rows,
        MachineCommandTable.Rows,
        MembershipCommandTable.Rows,
        MeshCommandTable.Rows,
        NodeCommandTable.Rows,
        OperationCommandTable.Rows,
        PoolCommandTable.Rows,
        RelayCommandTable.Rows,
        SecretCommandTable.Rows,
        SubscriptionCommandTable.Rows,
        TrafficCommandTable.Rows,
        UpgradeCommandTable.Rows,
        UserCommandTable.Rows,
        VersionCommandTable.Rows,
        VitalsCommandTable.Rows,
        VpnCommandTable.Rows,
        WebhookCommandTable.Rows,
    }
        .SelectMany(rows => rows)
        .ToDictionary(row => row.Kind);

    private static readonly Dictionary<RelayReport.ReportOneofCase, CommandDefinition> ByReportField = ByKind
        .Values.Where(row => row.Report is not null)
        .ToDictionary(row => row.Report!.Field);

    /// <summary>The row of a kind; <c>null</c> if this version does not know it.</summary>
    public static CommandDefinition? Find(Command.KindOneofCase kind) => ByKind.GetValueOrDefault(kind);

    /// <summary>The row of a forwarded report; <c>null</c> if this version does not know it.</summary>
    public static CommandDefinition? Find(RelayReport.ReportOneofCase field) => ByReportField.GetValueOrDefault(field);

    /// <summary>The command that a voter proposes for an exit node's report; <c>null</c> if exit nodes may not send it.</summary>
    public static Command? Forward(FleetData fleet, string exitNode, Command command)
    {
        if (Find(command.KindCase)?.Report is not { } report || !report.MayForward(fleet, command))
        {
            return null;
        }

        RelayReport envelope = report.Wrap(command);
        envelope.Node = exitNode;
        return new Command { RelayReport = envelope };
    }
}
