using NexaLoak.Orchestrator.Fleet.Webhooks;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Reports webhooks that fail or fall behind. The status may be public, so it shows no URL.</summary>
internal static class WebhookFindings
{
    public static IEnumerable<Verdict> Of(FleetData fleet) =>
        from hook in fleet.Webhooks
        let isFailing = Math.Max(hook.Value.Failures, hook.Value.Queue.FirstOrDefault()?.Failures ?? 0) >= Webhook.PersistentFailures
        where isFailing || (hook.Value.Dropped > 0 && hook.Value.Queue.Count > Webhook.MaxQueued / 2)
        select new Verdict(
            VerdictLevel.NeedsYou,
            isFailing
                ? Message.Of("webhook_failing", $"The webhook {hook.Key:name} is failing")
                : Message.Of("webhook_lost_events", $"The webhook {hook.Key:name} has lost events"),
            hook.Value.Queue.FirstOrDefault()?.TimeUnixMs ?? 0,
            Message.Of("webhook_retried", $"The leader keeps trying to deliver its queue."),
            Message.Of("check_webhook", $"Run {Advised.ListWebhooks():list} for details, and check the receiver.")
        );
}
