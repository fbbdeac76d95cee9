using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>Delivers queued events. The queue is replicated, so a new leader continues where the last one stopped.</summary>
internal sealed class WebhookController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    WebhookSender sender,
    TimeProvider time,
    ILogger<WebhookController> logger
) : LeaderController(raft, time, logger)
{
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

        await Task.WhenAll(fleet.Webhooks.Keys.Select(DeliverAsync));

        async Task DeliverAsync(string name)
        {
            if (await sender.SendAsync(name, fleet, lost) is { } outcome)
            {
                await proposer.ProposeAsync(outcome, term, lost);
            }
        }
    }
}
