namespace Raft.Transport.Grpc.Peers;

/// <summary>Messages of one lane never wait for those of another.</summary>
internal enum Lane
{
    /// <summary>Everything that <see cref="Snapshot"/> does not carry.</summary>
    Main,

    /// <summary>Pieces of snapshots, and copies of heartbeats while large entries may fill the main lane.</summary>
    Snapshot,

    /// <summary>Carries nothing. The reply shows which node listens at an address.</summary>
    Probe,
}
