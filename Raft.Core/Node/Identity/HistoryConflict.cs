using Raft.Core.Membership;

namespace Raft.Core.Node.Identity;

/// <summary>A peer whose history differs from this node's.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Theirs">Its cluster.</param>
/// <param name="Own">This node's cluster.</param>
/// <param name="BootstrappedAgain">
/// Which of the two began with a bootstrap, and has another storage than the other's cluster knew; else none. It may have lost its data,
/// or be back on an older directory.
/// </param>
internal readonly record struct HistoryConflict(NodeId Peer, ClusterIdentity Theirs, ClusterIdentity Own, NodeId BootstrappedAgain)
{
    private const string Rejoin = "with an empty data directory, as a joining node (Raft:Join) and without a backup";

    /// <summary>The peer's cluster never had all its members, and this node's cluster knew the peer with another storage.</summary>
    public bool IsPeerIncomplete { get; init; }

    /// <summary>The peer leads a cluster that knew this node with another storage.</summary>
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
            if (IsPeerIncomplete)
            {
                return "Unless that node is back on an older data directory, it lost its data and bootstrapped a new cluster. "
                    + "This node has the original data: keep it. That node may have acknowledged commands since, so copy both data "
                    + $"directories. Then start that node {Rejoin}. If most voters lost their data, recover this node first. "
                    + Recovery.QuorumRecovery.HowTo;
            }

            return (IsSuperseded ? "This node serves nothing while that node leads. " : "")
                + "Each may hold commands that the other lacks, so copy both data directories and decide which history to keep. "
                + $"Start the nodes of the other history {Rejoin}. If they are most of the voters, first recover a node that you keep. "
                + Recovery.QuorumRecovery.HowTo;
        }
    }
}
