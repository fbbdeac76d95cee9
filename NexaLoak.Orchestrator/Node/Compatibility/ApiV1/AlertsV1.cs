using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for alerts.</summary>
internal static class AlertsV1
{
    private const string NotSetUp = "Alerts are off until you run 'nexaloak alerts set FILE'. 'nexaloak status' shows the problems.";

    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<AlertResponse>>(AlertOperations.List, "GET /alerts/", (page, context) =>
                Describe(page.Items, AlertOperations.ActiveMutes(context))
                + (context.Fleet.Secrets.Secrets.ContainsKey(SecretNames.Alerts) ? "" : $"\n{NotSetUp}")
            )
            {
                Json = (page, context) => ToJson(page.Items, AlertOperations.ActiveMutes(context)),
            },
            new V1Route<ContentRequest, AlertConfigResponse>(AlertOperations.SetConfig, "POST /alerts/", (config, _) => Describe(config))
            {
                BodyField = "content",
            },
            new V1Route<EmptyRequest, AlertConfigResponse>(AlertOperations.Test, "POST /alerts/test", (config, _) =>
                $"A test alert was sent to {Words.List(config.Channels)}."
            )
            {
                DryRunText = (config, _) => $"A test would be sent to {Words.List(config.Channels)}. Nothing was sent.",
            },
            new V1Route<AlertMuteRequest, AlertMuteResponse>(AlertOperations.Mute, "POST /alerts/mute", (mute, _) =>
                $"Alerts for {mute.Server ?? "all servers"} are {Effect(mute)}."
            )
            {
                Query = V1Query.Of(NetworkV1Json.Instance.AlertMuteRequest, query =>
                    query with
                    {
                        Minutes = Math.Clamp(query.Minutes, 0, AlertOperations.MaxMuteMinutes),
                    }
                ),
                DryRunText = (mute, _) => $"Alerts for {mute.Server ?? "all servers"} would be {Effect(mute)}.",
            },
        ];

    private static string Effect(AlertMuteResponse mute) =>
        mute.ExpiresAt is null ? "unmuted" : $"muted for {Words.Duration(mute.RemainingMinutes * TimeSpan.MillisecondsPerMinute)}";

    private static string Channels(AlertConfigResponse config) =>
        $"{Words.List(config.Channels)} {(config.Channels.Count == 1 ? "is" : "are")}";

    private static string Describe(AlertConfigResponse config) =>
        config.Channels.Count == 0
            ? "Alerts are off."
            : $"{Channels(config)} now notified of problems that last {Words.Duration((long)(config.DelaySeconds * 1000))}. "
                + "Test it with 'nexaloak alerts test'.";

    private static string Describe(IReadOnlyList<AlertResponse> alerts, AlertMuteResponse[] mutes)
    {
        string[] lines =
        [
            .. alerts.Select(alert => $"{Moment(alert.NotifiedAt)}  {alert.Text}"),
            .. mutes.Select(mute => $"Alerts for {mute.Server ?? "all servers"} are muted until {Moment(mute.ExpiresAt!.Value)}."),
        ];
        return lines.Length == 0 ? "There are no active alerts." : string.Join('\n', lines);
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
