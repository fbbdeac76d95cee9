using Raft.Core.Membership;

namespace NexaLoak.Orchestrator.Api;

/// <summary>What the API tells of the node's configuration.</summary>
/// <param name="Cluster">Id of the cluster.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Domain">The domain whose address records the fleet keeps.</param>
/// <param name="Zone">The zone that the domain lies in; nobody but the operator has names there.</param>
/// <param name="DataDirectory">The node's data folder.</param>
/// <param name="ApiName">A name by which the node may be asked, beside addresses; empty for none.</param>
/// <param name="Members">Names of the members that the configuration lists, by Raft id.</param>
internal sealed record NodeDescription(
    string Cluster, string Name, string Domain, string Zone, string DataDirectory, string ApiName, IReadOnlyDictionary<NodeId, string> Members)
{
    /// <summary>Whether the node does not vote.</summary>
    public bool IsExit { get; init; }

    /// <summary>Whether it runs as an entry server, which is a kind of exit node.</summary>
    public bool IsEntry { get; init; }

    /// <summary>Whether everybody who can connect may see how the fleet is.</summary>
    public bool IsOpen { get; init; } = true;

    /// <summary>How many servers the domain shows at most.</summary>
    public int MostPublished { get; init; } = int.MaxValue;

    /// <summary>How long a voter may be silent until another server takes its vote.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How many spare voters the status asks for.</summary>
    public int WantedSpares { get; init; } = Fleet.Membership.Spares.DefaultCount;

    /// <summary>Finds names of members that the configuration does not list.</summary>
    public Func<NodeId, string?> FindName { get; init; } = _ => null;
}
