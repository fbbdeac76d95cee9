using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Tests that each server's key answers at its spare addresses, so that a broken one is known before a ban.</summary>
internal sealed class SpareAddressTester(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IAddressVerifier verifier,
    TimeProvider time,
    ILogger<SpareAddressTester> logger
) : Controller(time, logger)
{
    // The tests span enough time for a server to learn of a new spare, and for the fleet to notice a crash.
    private const int FailuresUntilUnreachable = 4;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TestInterval = TimeSpan.FromSeconds(30);

    private Dictionary<SpareAddress, Test> _tests = [];

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(RetryInterval).When(state, fleet => !fleet.Bans.Spares.IsEmpty);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        (FleetData fleet, RaftStatus status) = (state.View.Fleet, raft.Status);
        IEnumerable<Task<Test>> tests =
            from spare in fleet.Bans.Spares.Values
            let server = fleet.Nodes[spare.Server]
            where status.IsReady && spare.State != SpareState.InUse && fleet.Server(server).IsConnected
            where OutsideTester.Of(fleet, server, status.Leader.Value)?.RaftId == raft.Id.Value
            select TestIfDueAsync(server, spare, cancellationToken);
        _tests = (await Task.WhenAll(tests).ConfigureAwait(false)).ToDictionary(test => test.Spare);
        foreach ((SpareAddress spare, _, int failures) in _tests.Values.Where(test => test.IsConclusive && !test.MatchesState))
        {
            var report = new ReportSpareAddress
            {
                Server = spare.Server,
                Address = spare.Address,
                Answers = failures == 0,
            };
            proposer.TryForward(new Command { ReportSpareAddress = report });
        }
    }

    private async Task<Test> TestIfDueAsync(FleetNode server, SpareAddress spare, CancellationToken cancellationToken)
    {
        Test? last = _tests.GetValueOrDefault(spare);
        if (last is { MatchesState: true } && Time.GetElapsedTime(last.At) < TestInterval)
        {
            return last;
        }

        bool answers = await verifier.AnswersAsync(server, spare.Address, cancellationToken).ConfigureAwait(false);
        return new Test(spare, Time.GetTimestamp(), answers ? 0 : (last?.Failures ?? 0) + 1);
    }

    private sealed record Test(SpareAddress Spare, long At, int Failures)
    {
        public bool IsConclusive => Failures is 0 or >= FailuresUntilUnreachable;

        public bool MatchesState => Spare.State == (Failures == 0 ? SpareState.Ready : SpareState.Unreachable);
    }
}
