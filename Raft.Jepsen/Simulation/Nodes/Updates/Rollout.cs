namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>How a program reaches the nodes.</summary>
internal enum Rollout
{
    /// <summary>Each node is replaced once the previous one is ready, during other faults.</summary>
    OneAtATime,

    /// <summary>The first node has missed the last commands.</summary>
    LaggingFirst,

    /// <summary>The first node has lost its disk.</summary>
    EmptyFirst,

    /// <summary>All nodes end at the moment of an acknowledgement.</summary>
    AllAtOnce,

    /// <summary>All but the leader end before they have applied the last commands, and so are a majority that knows too little.</summary>
    FollowersAtOnce,

    /// <summary>The cluster has one node.</summary>
    Alone,
}
