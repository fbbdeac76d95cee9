using NexaLoak.Orchestrator.Api;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>
/// Tells the operator that there is no leader. Nobody can agree on who does, so the voters that are left take their time one after the other, and whoever can't know of the others
/// may say it once more.
/// </summary>
internal sealed class NoLeaderWatch(
    IRaft raft, AlertPlanReader plans, Messenger messenger, NodeDescription self, TimeProvider time, ILogger<NoLeaderWatch> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(20);

    private long? _missing;
    private bool _isTold;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        RaftStatus status = raft.Status;
        AlertPlan plan = plans.Current;
        if (!status.Leader.IsNone)
        {
            if (_isTold)
            {
                await messenger.TellAsync(
                    plan, $"{self.Name} reports that the cluster has a leader again.", cancellationToken).ConfigureAwait(false);
            }

            (_missing, _isTold) = (null, false);
            return;
        }

        _missing ??= Time.GetTimestamp();
        if (!_isTold && !plan.IsEmpty && Time.GetElapsedTime(_missing.Value) > plan.After + (Turn * RankOf(status)))
        {
            _isTold = true;
            await messenger.TellAsync(
                plan,
                $"{self.Name} reports that the cluster has no leader. DNS records stay unchanged, and running servers keep serving. "
                    + (status.Configuration.Learners.Contains(status.Id)
                    ? $"Bring the voter back online, or run 'nexaloak node takeover' on {self.Name}."
                    : "Bring a majority of the voters back online."),
                cancellationToken).ConfigureAwait(false);
        }
    }

    private static int RankOf(RaftStatus status) => status.Configuration.Members.Order().ToList().IndexOf(status.Id) is >= 0 and var rank ? rank : status.Configuration.Members.Count;
}
