using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>A membership change that a caller is waiting for. It takes two steps if new voters must first catch up as learners.</summary>
internal sealed class MembershipCall(
    ConfigurationChange change, ulong? expectedIndex, TaskCreationOptions completionOptions, CancellationToken cancellation)
{
    private readonly TaskCompletionSource<ClusterConfiguration> _done = new(completionOptions);

    public ConfigurationChange Change { get; } = change;

    /// <summary>The step that has been or will be proposed.</summary>
    public ConfigurationChange Step { get; private set; } = change;

    public ulong? ExpectedIndex { get; private set; } = expectedIndex;

    /// <summary>The first entry of the step; none while it waits for learners to catch up.</summary>
    public LogId Id { get; set; }

    /// <summary>The entry that a majority of the new voters must store before the change, and the tick at which it was appended.</summary>
    public (ulong Index, long Tick)? Marker { get; set; }

    /// <summary>For each member that the change gives another address: why it does not answer there, or <c>null</c> if it does.</summary>
    public Dictionary<NodeId, Task<string?>> Probes { get; } = [];

    /// <summary>The tick at which the leader took the call.</summary>
    public long FirstTick { get; set; }

    public bool IsWaiting => Id == default;

    public bool IsLastStep => Step == Change;

    /// <summary>The new voters of the change are learners already.</summary>
    public bool HasAddedLearners { get; private set; }

    /// <summary>The caller has cancelled the change.</summary>
    public bool IsCancelled => cancellation.IsCancellationRequested;

    public Task<ClusterConfiguration> Task => _done.Task.WaitAsync(cancellation);

    /// <summary>Why a member cannot be relied on at its new address; <c>null</c> if it answers there, or keeps its address.</summary>
    public string? WhyUnreached(NodeId member)
        => !Probes.TryGetValue(member, out Task<string?>? probe) ? null : probe.IsCompletedSuccessfully ? probe.Result : "timed out";

    /// <summary>
    /// Before the change, each new voter becomes a learner at the address that the change gives it, to catch up there. Call it for each
    /// attempt, because another change may have taken effect while this one waited.
    /// </summary>
    public void ChooseStep(ClusterConfiguration current)
    {
        Step = Change;
        if (ConfigurationChanger.Apply(current, Change, out ClusterConfiguration next) is not null)
        {
            return;
        }

        foreach (NodeId voter in next.Voters.Where(voter => !current.IsVoter(voter) && !next.IsWitness(voter)))
        {
            string? address = next.Addresses.GetValueOrDefault(voter);
            if (!current.Contains(voter) || address != current.Addresses.GetValueOrDefault(voter))
            {
                Step = (IsLastStep ? ConfigurationChange.Empty : Step).AddLearner(voter, address);
            }
        }
    }

    /// <summary>Records that the entry at an index has added the learners. The change itself is the next step.</summary>
    public void OnLearnersAdded(ulong configurationIndex)
    {
        (Step, HasAddedLearners) = (Change, true);
        WaitFrom(configurationIndex);
    }

    /// <summary>Makes the step wait for learners to catch up, as long as the configuration at that index remains current.</summary>
    public void WaitFrom(ulong configurationIndex) => (Id, ExpectedIndex) = (default, configurationIndex);

    public void Complete(ClusterConfiguration configuration) => _done.TrySetResult(configuration);

    public void Fail(Exception reason) => _done.TrySetException(reason);
}
