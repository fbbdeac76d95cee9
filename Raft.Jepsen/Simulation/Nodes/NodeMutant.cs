namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Ways to disable one safeguard of the node from outside. The simulator must find each.</summary>
internal enum NodeMutant
{
    None,

    /// <summary>Messages lose the cluster ID, so a node that is restored alone takes over.</summary>
    ClusterIdDropped,

    /// <summary>A wiped disk keeps its storage ID, so its node may vote at once.</summary>
    StorageIdReused,

    /// <summary>A restore continues at the next index, so session IDs repeat.</summary>
    RestoreReusesIndexes,

    /// <summary>Clients number their commands alike, also where a session ID repeats.</summary>
    SequencesRepeat,

    /// <summary>The leader does not replace the time in commands.</summary>
    ClientClockTrusted,

    /// <summary>Followers' clocks do not reach the leader.</summary>
    LeaderClockTrusted,

    /// <summary>Every follower seems to promise a lease.</summary>
    LeaseAssumed,

    /// <summary>The leader does not recognise a forwarded command that arrives twice.</summary>
    DuplicateForwardApplied,

    /// <summary>A restarted replica is not compared with its own earlier state.</summary>
    StateRecordDropped,

    /// <summary>A starting replica is not compared with replicas of another version.</summary>
    VersionsNotCompared,

    /// <summary>A replica that has installed a snapshot counts toward a checksum majority at once.</summary>
    CopyCounted,
}
