using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>Delivers queued events. An event leaves the replicated queue only after the receiver has accepted it.</summary>
internal sealed class WebhookController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    WebhookSender sender,
    TimeProvider time,
    ILogger<WebhookController> logger
) : LeaderController(raft, time, logger)
{
    private const long MaxBackoffMs = 5 * TimeSpan.MillisecondsPerMinute;

    // Bounds the range that each pass scans, and follows a clock that was set back.
    private const long MaxUncheckedMs = TimeSpan.MillisecondsPerHour;

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.Webhooks, TimeSpan.FromSeconds(1)).When(state, fleet => !fleet.Webhooks.IsEmpty);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        (FleetData fleet, long now) = (state.View.Fleet, proposer.NowUnixMs);
        if (
            fleet.Webhooks.Values.Any(hook =>
                Math.Abs(now - hook.CheckedUnixMs) > MaxUncheckedMs || ExpiryEvents.Due(hook, fleet.Users, now).Any()
            )
        )
        {
            await proposer.ProposeAsync(new Command { QueueDueEvents = new QueueDueEvents() }, term, lost);
        }

        await Task.WhenAll(fleet.Webhooks.Where(hook => IsReady(hook.Value, now)).Select(hook => DeliverAsync(hook.Key)));

        async Task DeliverAsync(string name) =>
            await proposer.ProposeAsync(new Command { ReportDelivery = await sender.SendAsync(name, fleet, lost) }, term, lost);
    }

    private static bool IsReady(Webhook hook, long nowUnixMs) =>
        !hook.Queue.IsEmpty
        && (hook.Failures == 0 || Math.Abs(nowUnixMs - hook.FailedUnixMs) >= Math.Min(MaxBackoffMs, 500 * Math.Pow(2, hook.Failures)));
}
