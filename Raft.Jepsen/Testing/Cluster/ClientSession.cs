using Raft.Core.Sessions;
using Raft.Jepsen.Simulation.Nodes;

namespace Raft.Testing.Cluster;

/// <summary>The session that the clients share. It sends some commands twice, as a client does that has missed the reply.</summary>
internal sealed class ClientSession(NodeWorld world)
{
    /// <summary>The cluster keeps this many replies. A command that is overtaken by more is refused as stale.</summary>
    private const ulong KeptReplies = 16;

    private const int RepeatOneIn = 8;

    private ulong _id;
    private ulong _sequence;
    private byte[]? _last;

    /// <summary>The next payload to propose. Its time is 0, and the leader replaces it.</summary>
    public byte[] Next(Func<byte[]> generate)
    {
        if (_id == 0)
        {
            return SessionCodec.Encode(SessionCommand.Open(default));
        }

        if (_last is null || !world.OneIn(RepeatOneIn))
        {
            ulong lowest = ++_sequence > KeptReplies ? _sequence - KeptReplies : 1;
            _last = SessionCodec.Encode(SessionCommand.Propose(default, _id, _sequence, lowest, generate()));
        }

        return _last;
    }

    /// <returns>Whether the reply is that of the state machine.</returns>
    public bool Accept(ReadOnlyMemory<byte> bytes)
    {
        SessionReply reply = SessionCodec.DecodeReply(bytes);
        if (reply.Status == SessionStatus.SessionExpired || (reply.Status == SessionStatus.Opened && _id == 0))
        {
            (_id, _last) = (reply.Session, null);
        }

        return reply.Status == SessionStatus.Applied;
    }
}
