using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>While this node leads, sees to it that enough servers vote, and that the right ones do.</summary>
internal sealed partial class VoterController(
    IRaft raft, FleetState state, FleetProposer proposer, Contacts contacts, VotingOptions options, TimeProvider time,
    ILogger<VoterController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Who did not come is not asked again at once.
    private static readonly TimeSpan Rested = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, long> _failed = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        RaftStatus status = Raft.Status;
        if (!CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.SetVoters) || status.Configuration.IsJoint)
        {
            return;
        }

        ImmutableSortedSet<ulong> voters = await RecordMembersAsync(newcomer: null, term, lost).ConfigureAwait(false);
        VoterChange? demotion = status.Configuration.Voters.Count == 2 && Standbys.AreActive(state.View.Fleet) ? new(null, null) : null;

        // A failed change counts for as long as a change is needed, also while its candidate waits for the next attempt.
        if (Health.DegradedSince is not null && demotion is null
            && VoterPlanner.Next(state.View.Fleet, voters, SilentFor, proposer.NowUnixMs, options) is null)
        {
            Health.Report(null);
        }

        if ((VoterPlanner.Next(Candidates(), voters, SilentFor, proposer.NowUnixMs, options) ?? demotion) is { } change)
        {
            await ChangeAsync(voters, change, term, lost).ConfigureAwait(false);
        }
        else if (state.View.Fleet.Nodes.Values.FirstOrDefault(node => IsOverdue(node) && !voters.Contains(node.RaftId)) is { } absent)
        {
            await GiveUpAsync(absent, term, lost).ConfigureAwait(false);
        }
    }

    // A learner is the standby only once it has caught up, or if it was a voter. Any other one is still being promoted.
    private async Task<ImmutableSortedSet<ulong>> RecordMembersAsync(FleetNode? newcomer, ulong term, CancellationToken lost)
    {
        ClusterConfiguration configuration = Raft.Status.Configuration;
        FleetData fleet = state.View.Fleet;
        ulong standby = configuration.Voters.Count == 1 && Standbys.AreActive(fleet)
            ? configuration.Learners.FirstOrDefault(id => id.Value == newcomer?.RaftId || fleet.Membership.Voters.Contains(id.Value)).Value
            : 0;
        ImmutableSortedSet<ulong> members = [.. configuration.Voters.Select(voter => voter.Value).Append(standby).Where(id => id != 0)];
        if (!members.SetEquals(fleet.Membership.Voters) || standby != fleet.Membership.Standby)
        {
            Command record = Standbys.AreActive(fleet)
                ? new Command { SetMembers = new SetMembers { RaftIds = { members }, Standby = standby } }
                : new Command { SetVoters = new SetVoters { RaftIds = { members } } };
            await proposer.ProposeAsync(record, term, lost).ConfigureAwait(false);
        }

        return members;
    }

    // An earlier leader has begun the promotion, and was lost before it could give up.
    private bool IsOverdue(FleetNode node) =>
        node.SummonedUnixMs != 0 && proposer.NowUnixMs - node.SummonedUnixMs > options.ChangeTimeout.TotalMilliseconds;

    private FleetData Candidates()
    {
        FleetData fleet = state.View.Fleet;
        string[] resting =
        [
            .. _failed.Where(failed => Time.GetElapsedTime(failed.Value) < Rested).Select(failed => failed.Key),

            // After a recovery, the state still shows the lost voters as reachable.
            .. fleet.Membership.Admissions.Keys.Where(name =>
                fleet.Nodes.GetValueOrDefault(name) is { SummonedUnixMs: 0 } node && contacts.Since(node.RaftId) is null),
        ];
        return resting.Length == 0 ? fleet : fleet with { Membership = fleet.Membership with { Admissions = fleet.Membership.Admissions.RemoveRange(resting) } };
    }

    private TimeSpan SilentFor(FleetNode node)
    {
        RaftStatus status = Raft.Status;
        return node.RaftId == status.Id.Value ? TimeSpan.Zero : contacts.Since(node.RaftId, status) ?? status.LeadingFor;
    }

    private async Task ChangeAsync(ImmutableSortedSet<ulong> members, VoterChange change, ulong term, CancellationToken lost)
    {
        if (change.Goes?.RaftId == Raft.Id.Value)
        {
            // The next leader does it, and this one is there to vote on that.
            await HandOverAsync(lost).ConfigureAwait(false);
            return;
        }

        if (change.Comes is { } comes)
        {
            await SummonAsync(comes.Name, isOver: false, term, lost).ConfigureAwait(false);
        }

        using var patience = new CancellationTokenSource(options.ChangeTimeout, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, lost);
        try
        {
            if (change.Comes is { } reader)
            {
                await WaitForKeyAsync(reader.Name, either.Token).ConfigureAwait(false);
            }

            ConfigurationChange steps = change.ToSteps(members, Raft.Status, Standbys.AreActive(state.View.Fleet));
            if (steps.Operations.Count > 0)
            {
                LogChange(change.Comes?.Name ?? "none", change.Goes?.Name ?? "none", steps);
                await Raft.ChangeMembershipAsync(steps, cancellationToken: either.Token).ConfigureAwait(false);
            }

            await WaitForStandbyAsync(change.Comes, either.Token).ConfigureAwait(false);
            await RecordMembersAsync(change.Comes, term, lost).ConfigureAwait(false);
        }
        catch (Exception error) when (error is MembershipChangeException || (error is OperationCanceledException && !lost.IsCancellationRequested))
        {
            ReportNotChanged(
                error is MembershipChangeException || change.Comes is null
                    ? error.Message
                    : $"{change.Comes.Name} did not become a voter within {options.ChangeTimeout.TotalMinutes:0.#} minutes. "
                        + "Run 'nexaloak doctor' there, and open its Raft port to the voters.");
            if (change.Comes is { } absent)
            {
                await GiveUpAsync(absent, term, lost).ConfigureAwait(false);
            }
        }
    }

    // A voter that can't read the fleet's secrets could lead, and not keep the domain.
    private async Task WaitForKeyAsync(string name, CancellationToken cancellationToken)
    {
        FleetView view = state.View;
        while (view.Fleet.Secrets.KeyNumber > 0 && !view.Fleet.Secrets.Boxes.ContainsKey(name))
        {
            view = await state.WaitForChangeAsync(view.AppliedIndex, cancellationToken).ConfigureAwait(false);
        }
    }

    // Raft waits for a new voter to catch up, but not for a learner.
    private async Task WaitForStandbyAsync(FleetNode? newcomer, CancellationToken cancellationToken)
    {
        RaftStatus added = Raft.Status;
        while (added.Configuration.Learners.Any(id => id.Value == newcomer?.RaftId)
            && !Raft.Status.Peers.Any(peer => peer.Id.Value == newcomer?.RaftId && peer.Match >= added.CommitIndex))
        {
            await Task.Delay(Interval, Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task GiveUpAsync(FleetNode absent, ulong term, CancellationToken lost)
    {
        _failed[absent.Name] = Time.GetTimestamp();
        await SummonAsync(absent.Name, isOver: true, term, lost).ConfigureAwait(false);
        var id = new NodeId(absent.RaftId);
        if (Raft.Status.Configuration.Learners.Contains(id))
        {
            await Raft.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(id), cancellationToken: lost).ConfigureAwait(false);
        }
    }

    private async Task SummonAsync(string name, bool isOver, ulong term, CancellationToken lost) =>
        await proposer.ProposeAsync(new Command { SummonNode = new SummonNode { Name = name, IsOver = isOver } }, term, lost).ConfigureAwait(false);

    private async Task HandOverAsync(CancellationToken lost)
    {
        try
        {
            await Raft.HandOverAsync(new NodeId(state.View.Fleet.Membership.Standby), Time, lost).ConfigureAwait(false);
        }
        catch (LeadershipTransferException error)
        {
            ReportNotChanged(error.Message);
        }
    }

    private void ReportNotChanged(string reason)
    {
        LogNotChanged(reason);
        Health.Report(new OperatorException(reason));
    }

    [LoggerMessage(LogLevel.Information, "Changing the voters: adding {Comes}, removing {Goes} ({Steps}).")]
    private partial void LogChange(string comes, string goes, ConfigurationChange steps);

    [LoggerMessage(LogLevel.Warning, "The voters were not changed: {Reason}")]
    private partial void LogNotChanged(string reason);
}
