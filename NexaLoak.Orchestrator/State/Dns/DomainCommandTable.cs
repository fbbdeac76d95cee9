using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class DomainCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromLeader(Kind.ReportDomain, (fleet, command, origin) => DomainCommands.Report(fleet, command.ReportDomain, origin)),
            FromVoter(Kind.ServeName, (fleet, command, origin) => NameCommands.Serve(fleet, command.ServeName, origin)),
            FromVoter(Kind.SetName, (fleet, command, origin) => NameCommands.Set(fleet, command.SetName, origin)),
            FromVoter(Kind.RetireName, (fleet, command, origin) => NameCommands.Retire(fleet, command.RetireName, origin)),
            FromLeader(Kind.ReportRecords, (fleet, command, origin) => NameCommands.Report(fleet, command.ReportRecords, origin)),
            FromVoter(Kind.AdoptRecords, (fleet, command, origin) => NameCommands.Adopt(fleet, command.AdoptRecords, origin)),
            FromVoter(Kind.ProxyName, (fleet, command, _) => NameCommands.Proxy(fleet, command.ProxyName)),
            FromVoter(Kind.SetAdminName, (fleet, command, origin) => NameCommands.SetAdmin(fleet, command.SetAdminName, origin)),
            FromLeader(Kind.ReportDomainHealth, (fleet, command, _) => DomainHealth.Report(fleet, command.ReportDomainHealth)),
            FromLeader(Kind.ReportRenewals, (fleet, command, _) => DomainHealth.Report(fleet, command.ReportRenewals)),
        ];
}
