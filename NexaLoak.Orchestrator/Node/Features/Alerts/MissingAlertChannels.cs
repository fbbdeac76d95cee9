using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Says when alerts have no recipient. A channel that fails degrades the <see cref="AlertController"/> instead.</summary>
internal sealed class MissingAlertChannels(AlertPlanReader plans) : IStatusSource
{
    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own)
    {
        if (plans.IsKnown && plans.Current is { Webhooks.Count: 0 } plan && !plan.Chats.Any(chat => chat.HasRecipients))
        {
            yield return new Advice(
                "alerts",
                Message.Of("no_alert_recipient", $"No alert reaches anybody. Add a chat or a webhook with {Advised.ConfigureAlerts():set}.")
            );
        }
    }
}
