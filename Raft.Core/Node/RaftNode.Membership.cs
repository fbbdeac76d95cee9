using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

// Changes of the membership, from the caller to the committed configuration.
public sealed partial class RaftNode
{
    private readonly List<MembershipCall> _changes = [];
    private bool _transportKnowsStrangers;

    /// <summary>Given the current and the next configuration, returns why the change must wait; <c>null</c> if it need not.</summary>
    internal Func<ClusterConfiguration, ClusterConfiguration, string?>? ChangeGuard { get; set; }

    /// <inheritdoc/>
    public async ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change, ulong? expectedIndex = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        RequireStarted();
        cancellationToken.ThrowIfCancellationRequested();
        var call = new MembershipCall(change, expectedIndex, Scheduler.CompletionOptions, cancellationToken);
        if (!_mailbox.TryPost(NodeInput.OfChange(call)))
        {
            throw Refusal();
        }

        return await call.Task.ConfigureAwait(false);
    }

    private void Change(MembershipCall call)
    {
        // A change that was committed in this iteration must end with its own configuration, and not wait for the next one.
        EndChanges();
        if (RefuseTooLarge(call) || RefuseUnusableAddress(call))
        {
            return;
        }

        if (ConfigurationChanger.Apply(_core.Configuration, call.Change, out ClusterConfiguration next) is null)
        {
            if (_core.Role == Role.Leader && ChangeGuard?.Invoke(_core.Configuration, next) is { } reason)
            {
                call.Fail(new MembershipChangeException(ConfigurationStatus.ChangeInFlight, reason));
                return;
            }

            ProbeNewAddresses(call, next);
        }

        call.FirstTick = _ticksSeen;
        if (Propose(call))
        {
            _changes.Add(call);
        }
    }

    private bool RefuseUnusableAddress(MembershipCall call)
    {
        foreach (ConfigurationOperation operation in call.Change.Operations)
        {
            if (operation.Address is { } address && _transport.FindAddressProblem(address) is { } problem)
            {
                string reason = $"The address of node {operation.Id} cannot be used: {problem}.";
                call.Fail(new MembershipChangeException(ConfigurationStatus.Refused, reason));
                return true;
            }
        }

        return false;
    }

    private void ProbeNewAddresses(MembershipCall call, ClusterConfiguration next)
    {
        ClusterConfiguration now = _core.Configuration;
        foreach ((NodeId member, string address) in next.Addresses)
        {
            if (_core.Role == Role.Leader && now.Contains(member) && next.IsVoter(member)
                && now.Addresses.GetValueOrDefault(member) != address)
            {
                call.Probes[member] = _transport.ProbeAsync(member, address);
            }
        }
    }

    /// <summary>Continues the changes whose learners have caught up.</summary>
    private void ContinueChanges()
    {
        if (_changes.Count > 0)
        {
            EndChanges();
            _changes.RemoveAll(call => call.IsWaiting && (call.IsCancelled || !Propose(call)));
        }
    }

    /// <summary>Proposes the call's step. Returns false when that ended the call.</summary>
    private bool Propose(MembershipCall call)
    {
        if (call.Change.StateVersion is { } version)
        {
            return Activate(call, version);
        }

        call.ChooseStep(_core.Configuration);
        return ProposeIfSupported(call);
    }

    private bool ProposeStep(MembershipCall call)
    {
        // A voter may have failed since its last response, so no response counts before the call has its marker.
        ulong marker = call.Marker?.Index ?? ulong.MaxValue;
        NodeId[] unreached = [.. call.Probes.Keys.Where(member => call.IsLastStep && call.WhyUnreached(member) is not null)];
        ConfigurationStatus status = _core.ProposeConfiguration(call.Step, call.ExpectedIndex, marker, unreached, out Log.LogId id);
        switch (status)
        {
            case ConfigurationStatus.Appended:
                call.Id = id;
                return true;
            case ConfigurationStatus.LearnerLags:
                call.WaitFrom(_core.ConfigurationIndex);
                return true;
            case ConfigurationStatus.NoWorkingMajority when call.Marker is null:
                call.Marker = (_core.AppendMarker(), _ticksSeen);
                TestLinks(call);
                return true;
            case ConfigurationStatus.NoWorkingMajority when _ticksSeen - call.Marker?.Tick <= ForwardTicks:
            case ConfigurationStatus.NoCommitInTerm:
            case ConfigurationStatus.ChangeInFlight or ConfigurationStatus.LeadershipTransfer when _changes.Contains(call):
                return true;
            case ConfigurationStatus.NotLeader:
                call.Fail(call.HasAddedLearners
                    ? new OutcomeUnknownException("The node lost leadership while new voters caught up. They are learners; ask the next leader to make them voters.")
                    : new NotLeaderException(_core.Leader));
                return false;
            default:
                call.Fail(new MembershipChangeException(status, ReasonFor(status, call)));
                return false;
        }
    }

    private string ReasonFor(ConfigurationStatus status, MembershipCall call) => status switch
    {
        ConfigurationStatus.LeadershipTransfer => "Leadership is being transferred; retry on the next leader.",
        ConfigurationStatus.ChangeInFlight => "Another membership change is in progress.",
        ConfigurationStatus.IndexMismatch
            => $"The configuration in force is that of entry {_core.ConfigurationIndex}, not that of {call.ExpectedIndex}: it was changed concurrently.",
        ConfigurationStatus.NoWorkingMajority => WhyNoWorkingMajority(call),
        _ => ConfigurationChanger.Apply(_core.Configuration, call.Change, out _)?.Message ?? "The change is not possible.",
    };

    private string WhyNoWorkingMajority(MembershipCall call)
    {
        ConfigurationChanger.Apply(_core.Configuration, call.Change, out ClusterConfiguration next);
        IEnumerable<string> problems = next.Voters.Union(call.Probes.Keys)
            .Select(voter => call.WhyUnreached(voter) is { } error ? $"node {voter} does not answer at {next.Addresses[voter]} ({error})"
                : _core.WhyNotWorking(voter, call.Marker?.Index) is { } why ? $"node {voter} {why}"
                : UnreachedBy(voter) is { IsNone: false } other ? $"node {voter} does not reach node {other}"
                : null)
            .OfType<string>();
        return $"The change would stop the cluster, because the voters ({string.Join(' ', next.Voters)}) have no working majority: "
            + $"{string.Join(", ", problems)}. Try again when they work, or remove them first.";

        NodeId UnreachedBy(NodeId voter) => _core.UnreachedBy(voter, next, call.Marker?.Index)
            .FirstOrDefault(other => _core.WhyNotWorking(other, call.Marker?.Index) is null);
    }

    private void TestLinks(MembershipCall call)
    {
        if (call is { IsWaiting: true, Marker.Index: var marker })
        {
            _core.TestLinks(call.Step, marker);
        }
    }

    /// <summary>A new witness cannot be a learner first, so the leader asks it each tick whether it runs, at the change's address.</summary>
    private void AskStrangers()
    {
        if (_changes.Count == 0 && !_transportKnowsStrangers)
        {
            return;
        }

        ConfigurationChange strangers = ConfigurationChange.Empty;
        foreach (MembershipCall call in _changes.Where(call => call is { IsWaiting: true, Marker: not null } && _core.Role == Role.Leader))
        {
            foreach (ConfigurationOperation operation in call.Step.Operations)
            {
                if (operation.Kind is ConfigurationOperationKind.AddWitness or ConfigurationOperationKind.AddVoter
                    && !_core.Configuration.Contains(operation.Id))
                {
                    strangers = strangers.AddLearner(operation.Id, operation.Address);
                    _core.AskStranger(operation.Id);
                }
            }
        }

        if (strangers.Operations.Count > 0 || _transportKnowsStrangers)
        {
            _transportKnowsStrangers = ConfigurationChanger.Apply(_core.Configuration, strangers, out ClusterConfiguration reached) is null;
            _transport.UpdateMembers(reached);
        }
    }

    /// <summary>
    /// Completes changes. A change is done when a configuration at or after its entry is committed and not joint. If the term of its entry
    /// ends first, the outcome is unknown; a leader that removed itself has seen the commit.
    /// </summary>
    private void EndChanges()
    {
        if (_changes.Count > 0)
        {
            _changes.RemoveAll(call => !call.IsWaiting && HasEnded(call));
        }
    }

    private bool HasEnded(MembershipCall call)
    {
        bool isSettled = _core.IsConfigurationCommitted && !_core.Configuration.IsJoint;
        bool isOver = _core.Role != Role.Leader || _core.Term != call.Id.Term;
        bool isDone = isSettled && _core.ConfigurationIndex >= call.Id.Index && (_core.TermAt(call.Id.Index) ?? call.Id.Term) == call.Id.Term;
        if (isDone && call.IsLastStep)
        {
            call.Complete(_core.Configuration);
        }
        else if (isDone)
        {
            call.OnLearnersAdded(_core.ConfigurationIndex);
            return false;
        }
        else if (isOver)
        {
            call.Fail(new OutcomeUnknownException("The node lost leadership before the change was committed; it may or may not take effect."));
        }

        return isDone || isOver;
    }

    /// <summary>
    /// Logs a difference between the initial and the current members. That is expected, unless an empty node needs the initial members to
    /// find its cluster.
    /// </summary>
    private void CompareFounders()
    {
        (ClusterConfiguration founders, ClusterConfiguration members) = (_options.Configuration, _core.Configuration);
        if (!founders.IsEmpty && !members.IsEmpty && !founders.Members.SequenceEqual(members.Members) && _options.GroupMetrics is null)
        {
            LogOtherMembers(_options.WaitForAllFounders ? LogLevel.Warning : LogLevel.Information, founders, members);
        }
    }

    [LoggerMessage(Message = "Peers lists the nodes {Founders}, but the members in the log are {Members}. Editing Peers changes no membership")]
    private partial void LogOtherMembers(LogLevel level, ClusterConfiguration founders, ClusterConfiguration members);
}
