using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>The rows of the <see cref="CommandTable"/> for subscriptions.</summary>
internal static class SubscriptionCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SetBranding, (fleet, command, _) => Branding.Set(fleet, command.SetBranding)),
            FromVoter(Kind.SetBrandingWithApp, (fleet, command, _) => Branding.SetWithApp(fleet, command.SetBrandingWithApp)),
            FromVoter(Kind.ReportFetches, (fleet, command, origin) => UserFetches.Report(fleet, command.ReportFetches, origin)),
            FromAnyServer(
                Kind.ReportQuality,
                (fleet, command, origin) => QualityCommands.Report(fleet, command.ReportQuality, origin),
                new ExitReport(
                    RelayReport.ReportOneofCase.Quality,
                    command => new RelayReport { Quality = command.ReportQuality },
                    report => new Command { ReportQuality = report.Quality }
                )
            ),
            FromLeader(Kind.RateServers, (fleet, command, _) => QualityCommands.Rate(fleet, command.RateServers)),
        ];
}
