namespace Raft.Core.Node;

// Reads wait while one leader succeeds another. A node that merely lost contact with its leader fails them at once.
public sealed partial class RaftNode
{
    /// <summary>The outgoing leader's term, and when the change began; <c>null</c> while none is in progress.</summary>
    private (ulong Term, long Tick)? _leaderChange;

    /// <summary>Not every member sees the vote request of a transfer, but each sees a new term or the leader's removal.</summary>
    private void BeginLeaderChange(in CoreView before, in CoreView now)
    {
        if (
            !before.Leader.IsNone
            && now.Configuration.Contains(Id)
            && (now.Term > before.Term || !now.Configuration.IsVoter(before.Leader))
        )
        {
            _leaderChange = (before.Term, _leaderChange?.Tick ?? _ticksSeen);
        }
    }

    private void EndLeaderChange()
    {
        if (_leaderChange is var (term, tick) && ((_core.Term > term && !_core.Leader.IsNone) || _ticksSeen - tick > ForwardTicks))
        {
            _leaderChange = null;
            _reads.Resume(_ticksSeen - ForwardTicks, () => ReadTimeout("No new leader confirmed the read in time."));
            if (_reads.HasArrived)
            {
                _mailbox.Wake();
            }
        }
    }
}
