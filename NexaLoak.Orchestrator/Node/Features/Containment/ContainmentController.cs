using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Containment;

/// <summary>While this node leads and the mode is on, replicates the decisions of the <see cref="ContainmentPlanner"/>.</summary>
internal sealed class ContainmentController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<ContainmentController> logger
) : LeaderController(raft, time, logger)
{
    // A new user has no private server until the next pass.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // A plan reads all users, so it is repeated only for new inputs, and for the passing of time.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(15);

    private object[] _inputs = [];
    private ulong _numbersGiven;
    private long _plannedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).When(state, fleet => fleet.Containment.IsOn);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        object[] inputs = [fleet.Containment, fleet.Nodes, fleet.Membership, fleet.Services, fleet.Bans.Bans, fleet.Machines.Machines];
        bool isCurrent =
            inputs.SequenceEqual(_inputs, ReferenceEqualityComparer.Instance)
            && _numbersGiven == fleet.Users.NumbersGiven
            && Time.GetElapsedTime(_plannedAt) < MaxAge;
        if (!fleet.Containment.IsOn || isCurrent)
        {
            return;
        }

        if (ContainmentPlanner.Plan(fleet, proposer.NowUnixMs) is { } plan)
        {
            await proposer.ProposeAsync(new Command { ReviseContainment = plan }, term, lost);
        }

        (_inputs, _numbersGiven, _plannedAt) = (inputs, fleet.Users.NumbersGiven, Time.GetTimestamp());
    }
}
