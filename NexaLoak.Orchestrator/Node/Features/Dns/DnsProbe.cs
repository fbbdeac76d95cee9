using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Checks that this voter can list the domain.</summary>
internal sealed class DnsProbe(IServiceDomains domains, IRaft raft, FleetState state, ReconcilerOptions options, TimeProvider time)
    : IProviderProbe
{
    /// <inheritdoc/>
    public IEnumerable<string> Providers => [ProviderCheck.Dns];

    /// <summary>Whether a failure may come from one voter's network or token, rather than from the request or the account.</summary>
    public static bool MayBeLocal(DnsException failure) =>
        failure.Failure is not (DnsFailure.RateLimited or DnsFailure.Invalid or DnsFailure.Quota);

    /// <inheritdoc/>
    public async Task<string> CheckAsync(string provider, CancellationToken cancellationToken)
    {
        try
        {
            IServiceDomain main = domains.Find(state.View.Fleet.MainName(domains.Main.Name));
            await new DomainClient(main, raft, options, time).ListAsync(cancellationToken);
            return "";
        }
        catch (DnsException failure)
        {
            return MayBeLocal(failure) ? failure.Message : "";
        }
    }
}
