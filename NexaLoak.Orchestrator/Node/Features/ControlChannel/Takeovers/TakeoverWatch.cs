using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>
/// Finds out whether the fleet has continued without this member. A record in DNS only stops it from leading. Once a voter confirms it,
/// the node restarts as that voter's exit node, and is promoted again like any spare.
/// </summary>
internal sealed partial class TakeoverWatch(
    TakeoverFence fence,
    TakeoverService takeovers,
    Standing standing,
    NodeDescription self,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<TakeoverWatch> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private bool? _startedSuperseded;
    private long? _lookedAt;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Tick);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _startedSuperseded ??= fence.Successor is not null;
        if (fence.IsReplaying || fence.Rivals.Length == 0 || (_lookedAt is { } last && Time.GetElapsedTime(last) < Interval))
        {
            return;
        }

        _lookedAt = Time.GetTimestamp();
        if ((await takeovers.AskRivalsAsync(cancellationToken)).FirstOrDefault(one => HasMovedOn(one.History)).Member is { } voter)
        {
            PrivateFile.Replace(Path.Combine(self.DataDirectory, VoterList.FileName), VoterList.Format([voter]));
            standing.StepBack();
            fence.Clear();
            LogFollows(voter.Name);
            Restart();
        }
        else if (fence.Successor is { } successor && _startedSuperseded is false)
        {
            // The restart ends the leader's controllers and the sessions of exit nodes.
            fence.Save(successor);
            LogSuperseded(successor.Name);
            Restart();
        }
        else
        {
            fence.NoteLooked();
        }
    }

    // Raft does not tell a standby that it was removed while it was down, because a learner never asks for votes.
    private bool HasMovedOn(ReadHistoryReply other)
    {
        RaftStatus own = fence.Unfenced.Status;
        return TakeoverClaim.EpochOf(other.Term) > TakeoverClaim.EpochOf(own.Term)
            ? other.Votes || other.HasLeader
            : own.Leader.IsNone
                && !own.Configuration.IsVoter(own.Id)
                && other.HasLeader
                && other.Term >= own.Term
                && !other.Members.Contains(own.Id.Value);
    }

    private void Restart()
    {
        standing.WantsRestart = true;
        Complete();
        lifetime.StopApplication();
    }

    [LoggerMessage(LogLevel.Warning, "{Voter} has continued without this server, which stops using its own state and asks to rejoin.")]
    private partial void LogFollows(string voter);

    [LoggerMessage(LogLevel.Warning, "DNS shows that {Voter} has taken over. This server keeps serving, and makes no changes.")]
    private partial void LogSuperseded(string voter);
}
