using Microsoft.Extensions.Logging;
using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>Reads and changes the catalog from any node. Thread-safe.</summary>
internal sealed class CatalogClient(RaftGroupSetup setup, ILogger logger)
{
    // A witness has a catalog only if it started from a backup. It gets no updates for it, and is a member of no group.
    private readonly bool _isWitness = setup.CatalogNode.Status.Configuration.IsWitness(setup.Node.Id);

    /// <summary>This node's copy, which may lag, and which passes through old states after a restart.</summary>
    public CatalogState Local => _isWitness ? CatalogState.Empty : setup.Catalog.State;

    /// <summary>The cluster's voters that store commands.</summary>
    public NodeId[] Voters => GroupMembers.VotersOf(setup.CatalogNode.Status.Configuration);

    /// <summary>A linearizable read, which waits for a leader.</summary>
    /// <exception cref="RaftStoppedException">The catalog's node has stopped.</exception>
    public async Task<CatalogState> ReadAsync(CancellationToken cancellationToken)
    {
        while (
            !setup.CatalogNode.IsReadyWitness()
            && !await TryAsync(() => setup.CatalogNode.ReadBarrierAsync(ReadConsistency.Linearizable, cancellationToken), cancellationToken)
                .ConfigureAwait(false)
        ) { }

        return Local;
    }

    /// <summary>Makes one attempt. The caller reads the catalog to learn the effect.</summary>
    /// <exception cref="RaftStoppedException">The catalog's node has stopped.</exception>
    public Task ProposeAsync(CatalogCommandKind kind, string name, GroupId id, CancellationToken cancellationToken)
    {
        byte[] command = CatalogCodec.Encode(
            new CatalogCommand(kind, name, id)
            {
                Sender = setup.Node.Id,
                Voters = Voters,
                MaxGroups = setup.Options.MaxGroups,
            }
        );
        return TryAsync(
            async () => await setup.CatalogNode.ForwardAsync(command, cancellationToken).ConfigureAwait(false),
            cancellationToken
        );
    }

    private async Task<bool> TryAsync(Func<ValueTask> call, CancellationToken cancellationToken)
    {
        try
        {
            await call().ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is NotLeaderException or OutcomeUnknownException or ProposalDroppedException)
        {
            logger.CatalogUnavailable(error.Message);
            await setup.DelayAsync(setup.Node.TickInterval, cancellationToken).ConfigureAwait(false);
            return false;
        }
    }
}
