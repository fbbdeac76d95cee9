using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Webhooks;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>Turns events into request bodies.</summary>
internal interface IWebhookFormat
{
    /// <summary>The JSON body for an event that has failed <paramref name="tries"/> times.</summary>
    string Write(WebhookEvent item, FleetData fleet, uint tries);
}
