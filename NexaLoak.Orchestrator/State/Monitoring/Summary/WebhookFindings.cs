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
            $"The webhook {hook.Key} {(isFailing ? "is failing" : "has lost events")}",
            hook.Value.Queue.FirstOrDefault()?.TimeUnixMs ?? 0,
            "The leader keeps trying to deliver its queue.",
            "Run 'nexaloak webhooks list' for details, and check the receiver."
        );
}
