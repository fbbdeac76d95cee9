using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>While this node leads, rolls out the fleet's names. A new name waits until users could open it.</summary>
internal sealed partial class NameRollout(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IServiceDomains domains,
    IFleetSecrets secrets,
    ReconcilerOptions options,
    TimeProvider time,
    ILogger<NameRollout> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.Names, Interval).WhenAgreed(state, Command.KindOneofCase.UseNames);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        string configured = domains.Main.Name;
        if (fleet.Names.Primary.Length == 0)
        {
            // An upgraded fleet keeps the name that its leader gave to users.
            if (fleet.Names.Served.Contains(configured))
            {
                var set = new SetName { Name = configured, IsPrimary = true };
                await proposer.ProposeAsync(new Command { SetName = set }, term, lost);
            }

            return;
        }

        if (fleet.Vpn.Version == 0 || fleet.VpnRollout.IsActive || VpnRevisions.HasQueued(fleet))
        {
            return;
        }

        List<string> ready = [];
        foreach (string name in fleet.CommonNames)
        {
            if (fleet.Vpn.NamesOr(configured).Contains(name) || (IsCovered(name) && await IsPublishedAsync(name, lost)))
            {
                ready.Add(name);
            }
        }

        string main = fleet.MainName(configured);
        string[] names = [.. ready.OrderBy(name => (name != fleet.Names.Primary, name != main))];
        if (names.Length > 0 && !names.SequenceEqual(fleet.Vpn.Names) && !WasRolledBack(fleet, names))
        {
            await proposer.ProposeAsync(new Command { UseNames = new UseNames { Names = { names } } }, term, lost);
        }
    }

    // The operator is alerted, and can force the change, or dismiss it for another try.
    private static bool WasRolledBack(FleetData fleet, string[] names) =>
        fleet.VpnRollout is { Rollback: not null, Document: { } failed }
        && failed.HasContentOf(fleet.Vpn)
        && failed.Names.SequenceEqual(names);

    // Without the fleet's certificate, TLS is up to the operator's config.
    private bool IsCovered(string name) =>
        !state.View.Fleet.Secrets.Secrets.ContainsKey(SecretNames.DomainTls)
        || DomainCertificates.Covers(secrets.Read(SecretNames.DomainTls) ?? "", name);

    private async Task<bool> IsPublishedAsync(string name, CancellationToken lost)
    {
        try
        {
            return (await new DomainClient(domains.Find(name), Raft, options, Time).ListAsync(lost)).OwnedIpv4.Any();
        }
        catch (DnsException error)
        {
            // The reconciler meets the same error, and shows it in the status.
            LogNotListed(name, error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Debug, "Failed to list the records of {Name}: {Reason}")]
    private partial void LogNotListed(string name, string reason);
}
