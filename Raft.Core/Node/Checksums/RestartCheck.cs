using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;

namespace Raft.Core.Node.Checksums;

/// <summary>
/// Asks the leader to compare a restarted replica, whose stored or restored state may be wrong. Used by the node's loop only.
/// </summary>
internal sealed partial class RestartCheck(RaftCore core, ChecksumReplica replica, Action<Message> send, int electionTicks, ILogger logger)
{
    /// <summary>
    /// The timeout, in election timeouts. There is no result if the leader, or too many voters, have no comparable checksum.
    /// </summary>
    private const int Timeout = 5;

    private readonly ILogger _logger = logger;
    private long _waitedTicks;

    /// <summary>While this holds, the replica is not ready and its reads wait.</summary>
    public bool IsPending =>
        !replica.HasBeenCompared && _waitedTicks < Timeout * (long)electionTicks && !core.Configuration.IsWitness(core.Id);

    /// <summary>Counts a tick in which the replica has a leader and has caught up with it.</summary>
    public void Tick()
    {
        if (!IsPending || replica.IsComputing || replica.DueAt is not null)
        {
            return;
        }

        if (replica.IsIncomparable)
        {
            _waitedTicks = long.MaxValue;
        }
        else if (_waitedTicks++ % electionTicks == 0 && core.Role != Role.Leader)
        {
            send(
                new Message
                {
                    Type = MessageType.ChecksumResponse,
                    From = core.Id,
                    To = core.Leader,
                    Term = core.Term,
                }
            );
        }

        if (!IsPending)
        {
            LogNotCompared();
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This replica could not be compared with a majority after its restart; serving anyway"
    )]
    private partial void LogNotCompared();
}
