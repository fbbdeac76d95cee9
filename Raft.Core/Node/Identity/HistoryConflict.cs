using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>A peer whose history differs from this node's.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Theirs">Its cluster.</param>
/// <param name="Own">This node's cluster.</param>
/// <param name="BootstrappedAgain">Which of the two is known to have lost its data and bootstrapped a new cluster; else none.</param>
internal readonly record struct HistoryConflict(NodeId Peer, ClusterIdentity Theirs, ClusterIdentity Own, NodeId BootstrappedAgain)
{
    private const string Rejoin = "with an empty data directory, as a joining node (Raft:Join) and without a backup";

    /// <summary>The peer leads the cluster that this node belonged to before it lost its data.</summary>
    public bool IsSuperseded => !BootstrappedAgain.IsNone && BootstrappedAgain != Peer;

    /// <summary>The conflict and its remedy.</summary>
    public override string ToString()
    {
        string evidence = Theirs == Own
            ? "committed entries differ, or one backup was restored twice"
            : $"cluster {Theirs} there, cluster {Own} here";
        return $"Node {Peer} has a different history ({evidence}), so the two nodes refuse each other. {Remedy}";
    }

    private string Remedy
    {
        get
        {
            if (IsSuperseded)
            {
                return "This node lost its data and bootstrapped a new cluster while the original one runs, so it serves nothing. Start it "
                    + $"{Rejoin}. Commands that it acknowledged in between are in no other node.";
            }

            return BootstrappedAgain == Peer
                ? $"That node lost its data and bootstrapped a new cluster. This node has the original data: keep it. "
                    + $"Start that node {Rejoin}. If most voters lost their data, stop them and run QuorumRecovery (with groups, "
                    + "GroupRecovery) on this node."
                : "Each may hold commands that the other lacks, so copy both data directories and decide which history to keep. "
                    + $"Start the nodes of the other history {Rejoin}.";
        }
    }
}
