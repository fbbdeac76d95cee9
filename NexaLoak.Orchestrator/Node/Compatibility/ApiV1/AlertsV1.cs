using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for alerts.</summary>
internal static class AlertsV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<AlertResponse>>(AlertOperations.List, "GET /alerts/", (page, context) =>
                Describe(page.Items, AlertOperations.ActiveMutes(context))
            )
            {
                Json = (page, context) => ToJson(page.Items, AlertOperations.ActiveMutes(context)),
            },
            new V1Route<ContentRequest, AlertConfigResponse>(AlertOperations.SetConfig, "POST /alerts/", (config, _) => Describe(config))
            {
                BodyField = "content",
            },
            new V1Route<EmptyRequest, AlertConfigResponse>(AlertOperations.Test, "POST /alerts/test", (config, _) =>
                $"A test was sent: {Channels(config)} told."
            )
            {
                DryRunText = (config, _) => $"A test would be sent to {Words.List(config.Channels)}. Nothing was sent.",
            },
            new V1Route<AlertMuteRequest, AlertMuteResponse>(AlertOperations.Mute, "POST /alerts/mute", (mute, _) => $"You {Effect(mute)}.")
            {
                Query = V1Query.Of(NetworkV1Json.Instance.AlertMuteRequest, query =>
                    query with
                    {
                        Minutes = Math.Clamp(query.Minutes, 0, AlertOperations.MaxMuteMinutes),
                    }
                ),
                DryRunText = (mute, _) => $"You would {Effect(mute)}.",
            },
        ];

    private static string Effect(AlertMuteResponse mute) =>
        mute.ExpiresAt is null
            ? $"hear of {mute.Server ?? "anything"} again"
            : $"hear nothing of {mute.Server ?? "anything"} for {Words.Duration(mute.RemainingMinutes * TimeSpan.MillisecondsPerMinute)}";

    private static string Channels(AlertConfigResponse config) =>
        $"{Words.List(config.Channels)} {(config.Channels.Count == 1 ? "is" : "are")}";

    private static string Describe(AlertConfigResponse config) =>
        config.Channels.Count == 0
            ? "From now on nobody is told of troubles."
            : $"From now on {Channels(config)} told of troubles that last {Words.Duration((long)(config.DelaySeconds * 1000))}. "
                + "Try it with 'nexaloak alerts test'.";

    private static string Describe(IReadOnlyList<AlertResponse> alerts, AlertMuteResponse[] mutes)
    {
        string[] lines =
        [
            .. alerts.Select(alert => $"{Moment(alert.NotifiedAt)}  {alert.Text}"),
            .. mutes.Select(mute => $"You hear nothing of {mute.Server ?? "anything"} until {Moment(mute.ExpiresAt!.Value)}."),
        ];
        return lines.Length == 0 ? "Nothing is the matter that you were told of." : string.Join('\n', lines);
    }

    private static JsonObject ToJson(IReadOnlyList<AlertResponse> alerts, AlertMuteResponse[] mutes) =>
        new()
        {
            ["open"] = new JsonArray([
                .. alerts.Select(alert => new JsonObject
                {
                    ["key"] = alert.Key,
                    ["text"] = alert.Text,
                    ["since"] = alert.NotifiedAt,
                }),
            ]),
            ["muted"] = new JsonArray([.. mutes.Select(mute => new JsonObject { ["server"] = mute.Server, ["until"] = mute.ExpiresAt })]),
        };

    private static string Moment(DateTimeOffset time) => Words.Moment(time.ToUnixTimeMilliseconds());
}
