using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Calls the DNS provider about one name, within a time limit, and writes only with a fresh confirmation that this node leads.</summary>
internal sealed class DomainClient(IServiceDomain domain, IRaft raft, ReconcilerOptions options, TimeProvider time)
{
    /// <summary>The name.</summary>
    public string Name => domain.Name;

    /// <summary>Lists the domain.</summary>
    /// <exception cref="DnsException">It could not be listed.</exception>
    public async Task<DomainContent> ListAsync(CancellationToken lost) =>
        new(options.Cluster, domain.TtlSeconds, await LimitAsync(domain.ListAsync, lost).ConfigureAwait(false), domain.IsProxied);

    /// <summary>Carries out a change.</summary>
    /// <exception cref="DnsException">It failed; when transiently, it may have been carried out all the same.</exception>
    /// <exception cref="NotLeaderException">This node does not lead; nothing was sent.</exception>
    public async Task WriteAsync(DomainChange change, ulong term, CancellationToken lost)
    {
        while (true)
        {
            // Counted from before the question: a process that is suspended while it waits for the answer must not take an old answer for a new one.
            long asked = time.GetTimestamp();
            await raft.ReadBarrierAsync(ReadConsistency.Leader, lost).ConfigureAwait(false);
            if (time.GetElapsedTime(asked) <= options.MaxConfirmationAge)
            {
                await LimitAsync(token => SendAsync(change, term, token), lost).ConfigureAwait(false);
                return;
            }
        }
    }

    private async Task<bool> SendAsync(DomainChange change, ulong term, CancellationToken cancellationToken)
    {
        var owner = new RecordOwner(options.Cluster, change.Subject.Node, term);
        Task sent = (change.Subject.Kind, change.Record) switch
        {
            (OperationKind.UnassignIp, { } record) => domain.UnassignAsync(record, term, cancellationToken),
            (_, { } record) => domain.AmendAsync(record, owner, cancellationToken),
            _ => domain.AssignAsync(change.Subject.Address, owner, cancellationToken),
        };
        await sent.ConfigureAwait(false);
        return true;
    }

    private async Task<T> LimitAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken lost)
    {
        using var deadline = new CancellationTokenSource(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, lost);
        try
        {
            return await call(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (!lost.IsCancellationRequested)
        {
            throw new DnsException(
                DnsFailure.Transient, $"The DNS provider did not answer within {options.RequestTimeout.TotalSeconds:0.#} s.", null, exception);
        }
    }
}
