using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;
using Raft.Storage.Faster;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Makes a stopped node the only member of its cluster.</summary>
internal static class LocalRecovery
{
    /// <summary>Recovers until the log has reached an epoch, which each recovery raises by one. Does nothing for 0.</summary>
    public static async Task TakeOverAsync(NodeConfiguration node, ulong epoch)
    {
        ulong reached = 0;
        while (reached < epoch)
        {
            reached = TakeoverClaim.EpochOf((await RecoverAsync(node, confirmed: true)).Appended.Term);
        }
    }

    /// <summary>Returns the plan, and executes it if it is confirmed.</summary>
    /// <exception cref="OperatorException">The log cannot be recovered.</exception>
    public static async Task<QuorumRecoveryPlan> RecoverAsync(NodeConfiguration node, bool confirmed)
    {
        FasterStorageOptions options = NodeServices.Storage(node);
        if (!Directory.Exists(options.Directory))
        {
            throw new OperatorException(
                $"{options.Directory} does not exist, so {node.Self.Name} has no log to recover from. "
                    + "Choose a node that has run before."
            );
        }

        NodeId id = node.Self.Id;
        var alone = new ClusterConfiguration([id], addresses: [KeyValuePair.Create(id, node.Self.RaftAddress)]);
        try
        {
            FasterRaftStorage storage = FasterRaftStorage.Open(options);
            await using (storage.ConfigureAwait(false))
            {
                return confirmed ? await QuorumRecovery.RecoverAsync(storage, id, alone) : QuorumRecovery.Plan(storage, id, alone);
            }
        }
        catch (Exception error) when (error is StorageOpenException or StorageCorruptedException or RecoveryRefusedException)
        {
            throw new OperatorException(error.Message, error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{options.Directory} can't be used: {error.Message} Check the directory, its permissions and the disk.",
                error
            );
        }
    }
}
