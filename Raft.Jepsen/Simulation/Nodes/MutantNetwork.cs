using Raft.Core.Consensus;
using Raft.Core.Node.Checksums;
using Raft.Core.Node.Identity;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Changes messages as a mutant requires. In one seed of eight it also uses the real transport's encoding.</summary>
internal sealed class MutantNetwork(NodeWorld world, NodeMutant mutant) : NodeNetwork(world)
{
    private readonly WireLoop? _wire = world.OneIn(8) ? new WireLoop() : null;
    private readonly RandomStream _random = world.Random;

    protected override Message Transmit(in Message message) => Plant(_wire?.Pass(message) ?? message);

    protected override Message Duplicate(in Message message) =>
        mutant == NodeMutant.DuplicateForwardApplied && message.Type == MessageType.ForwardedProposal
            ? message with
            {
                ReadContext = _random.Next() | 1,
            }
            : message;

    private Message Plant(in Message message) =>
        (mutant, message.Type) switch
        {
            (NodeMutant.ClusterIdDropped, _) when IdentityRecord.Decode(message.Identity.Span) is { } record => message with
            {
                Identity = (record with { Cluster = default }).Encode(),
            },
            (NodeMutant.LeaderClockTrusted, MessageType.HeartbeatResponse or MessageType.VoteResponse) => message with { WallClock = 0 },
            (NodeMutant.LeaseAssumed, MessageType.HeartbeatResponse or MessageType.AppendResponse) => message with
            {
                LeasePromise = int.MaxValue,
            },
            (NodeMutant.VersionsNotCompared, MessageType.VersionedChecksumRequest) when StateChecksum.IsTyped(message.LogTerm) =>
                message with
                {
                    Entries = default,
                },
            (NodeMutant.CopyCounted, MessageType.ChecksumResponse) when message.RejectHint == (ulong)ChecksumAnswer.Copied => message with
            {
                RejectHint = (ulong)ChecksumAnswer.Independent,
            },
            _ => message,
        };
}
