using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>While this node leads, records a zone that is not active. The provider accepts changes to it without an error.</summary>
internal sealed partial class ZoneStatusController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IDnsZones zones,
    NodeDescription self,
    TimeProvider time,
    ILogger<ZoneStatusController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private string _loggedErrors = "";

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval).WhenAgreed(state, Command.KindOneofCase.ReportDomainHealth);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        InactiveZone? known = fleet.DomainHealth.InactiveZone;
        InactiveZone? found = null;
        List<string> errors = [];
        IEnumerable<string> names = fleet.Names.Served.Prepend(fleet.MainName(self.Domain));
        foreach (string name in names.DistinctBy(name => DomainName.IsWithin(name, self.Zone) ? self.Zone : name))
        {
            try
            {
                found ??= (await zones.ReadZoneAsync(name, lost)).Inactive;
            }
            catch (DnsException error)
            {
                errors.Add(error.Message);
                found = known is not null && DomainName.IsWithin(name, known.Name) ? known : null;
            }
        }

        LogOnce(string.Join(' ', errors));
        if (found != known)
        {
            var report = new ReportDomainHealth { InactiveZone = found?.ToRecord() ?? new InactiveZoneRecord() };
            await proposer.ProposeAsync(new Command { ReportDomainHealth = report }, term, lost);
            if (found is not null)
            {
                LogInactive(found.Describe());
            }
        }
    }

    private void LogOnce(string errors)
    {
        if (errors.Length > 0 && errors != _loggedErrors)
        {
            LogFailed(errors);
        }

        _loggedErrors = errors;
    }

    [LoggerMessage(LogLevel.Error, "{Problem}")]
    private partial void LogInactive(string problem);

    [LoggerMessage(LogLevel.Warning, "Failed to read the status of a DNS zone: {Reason}")]
    private partial void LogFailed(string reason);
}
