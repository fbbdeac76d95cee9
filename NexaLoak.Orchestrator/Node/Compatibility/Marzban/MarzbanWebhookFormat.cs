using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Webhooks;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Webhooks;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Marzban's notifications. Each array holds one event, because Mirza reads only the first.</summary>
internal sealed class MarzbanWebhookFormat(IServiceProvider services, TimeProvider time) : IWebhookFormat
{
    /// <inheritdoc/>
    public string Write(WebhookEvent item, FleetData fleet, uint tries)
    {
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var json = new JsonObject
        {
            ["action"] = item.Action,
            ["username"] = item.UserName,
            ["enqueued_at"] = (double)item.TimeUnixMs / TimeSpan.MillisecondsPerSecond,
            ["send_at"] = (double)now / TimeSpan.MillisecondsPerSecond,
            ["tries"] = tries,
        };
        if (item.Action != WebhookEvent.Deleted)
        {
            FleetUser user = fleet.Users.ByNumber.GetValueOrDefault(item.User)
                ?? new FleetUser
                {
                    Name = item.UserName,
                    Number = item.User,
                    Id = "",
                    IsOff = true,
                };
            json["user"] = new MarzbanUserWriter(services, fleet).Write(user, now);
        }

        if (item.Action is WebhookEvent.UsagePercent or WebhookEvent.DaysLeft)
        {
            json[item.Action == WebhookEvent.DaysLeft ? "days_left" : "used_percent"] = item.Value;
        }
        else if (item.Action is not (WebhookEvent.Limited or WebhookEvent.Expired))
        {
            json["by"] = MarzbanValues.Admin(item.Author.Length > 0 ? item.Author : "nexaloak");
        }

        return new JsonArray(json).ToJsonString();
    }
}
