using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>What the fleet tells without being asked, and who may talk to it.</summary>
internal static class AlertEndpoints
{
    private const int MostMinutes = 60 * 24 * 30;

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddAlerts(this IServiceCollection services) => services
        .AddSingleton<AlertDocument>()
        .AddSingleton<AlertPlanReader>()
        .AddSingleton<Messenger>()
        .AddSingleton<ChatDesk>()
        .AddController<NoLeaderWatch>()
        .AddController<AlertController>()
        .AddController<ChatController>()
        .AddController<Announcer>();

    /// <summary>Adds the routes.</summary>
    public static void MapAlerts(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin).MapGroup("/alerts");
        group.MapGet("/", (FleetState state, FleetProposer clock) => Describe(state.View.Fleet.Alerts, clock.NowUnixMs)).WithSummary("The troubles that the operator was told of, and what is muted.");
        group.MapPost("/", async (Principal visitor, HttpRequest request, AlertDocument document, IFleetSecrets secrets, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            string text = await body.ReadToEndAsync(cancellation);
            AlertPlan plan = document.Read(text);
            await secrets.SetAsync(SecretNames.Alerts, text, visitor.Name, cancellation);
            return plan.IsEmpty ? "From now on nobody is told of troubles." : $"From now on {Ways(plan)} told of troubles that last {Words.Duration((long)plan.After.TotalMilliseconds)}. Try it with 'nexaloak alerts test'.";
        }).WithSummary("Sets the document that says whom to tell, and who may talk to the fleet.");
        group.MapPost("/test", async (Principal visitor, AlertPlanReader plans, Messenger messenger, CancellationToken cancellation) =>
        {
            AlertPlan plan = plans.Current;
            IReadOnlyList<string> failures = plan.IsEmpty ? throw new OperatorException("The fleet does not know whom to tell. Say so with 'nexaloak alerts set FILE'.")
                : await messenger.TellAsync(plan, $"This is a test, sent by {visitor.Name}.", cancellation);
            return failures.Count == 0 ? $"A test was sent: {Ways(plan)} told." : throw new OperatorException($"Not all could be told. {string.Join(' ', failures)}");
        }).WithSummary("Sends a message by all ways.");
        routes.MapCommands(Scopes.Operate).MapPost("/alerts/mute", async (string? server, int minutes, bool? dryRun, FleetRequests requests, FleetProposer clock, CancellationToken cancellation) =>
        {
            var length = TimeSpan.FromMinutes(Math.Clamp(minutes, 0, MostMinutes));
            var mute = new Command { MuteAlerts = new MuteAlerts { Server = server ?? "", UntilUnixMs = length == TimeSpan.Zero ? 0 : clock.NowUnixMs + (long)length.TotalMilliseconds } };
            string whom = string.IsNullOrEmpty(server) ? "anything" : server, how = length == TimeSpan.Zero ? "again" : $"for {Words.Duration((long)length.TotalMilliseconds)}";
            if (dryRun is true)
            {
                requests.Try(mute);
                return length == TimeSpan.Zero ? $"You would hear of {whom} again." : $"You would hear nothing of {whom} {how}.";
            }

            await requests.SendAsync(mute, cancellation);
            return length == TimeSpan.Zero ? $"You hear of {whom} again." : $"You hear nothing of {whom} {how}.";
        }).WithSummary("Tells nothing of a server, or of anything, for a while.");
    }

    private static string Ways(AlertPlan plan)
    {
        string[] ways = [.. plan.Webhooks.Select(webhook => webhook.Host), .. plan.Chats.Select(chat => chat.Kind)];
        return $"{Words.List(ways)} {(ways.Length == 1 ? "is" : "are")}";
    }

    private static ApiResult Describe(FleetAlerts alerts, long nowUnixMs)
    {
        KeyValuePair<string, long>[] mutes = [.. alerts.Mutes.Where(mute => mute.Value > nowUnixMs)];
        string[] lines =
        [
            .. alerts.Open.Values.Select(alert => string.Create(CultureInfo.InvariantCulture, $"{Words.Moment(alert.SinceUnixMs)}  {alert.Text}")),
            .. mutes.Select(mute => $"You hear nothing of {(mute.Key.Length == 0 ? "anything" : mute.Key)} until {Words.Moment(mute.Value)}."),
        ];
        return new ApiResult(lines.Length == 0 ? "Nothing is the matter that you were told of." : string.Join('\n', lines), () => new JsonObject
        {
            ["open"] = new JsonArray([.. alerts.Open.Select(alert => (JsonNode)new JsonObject { ["key"] = alert.Key, ["text"] = alert.Value.Text, ["since"] = DateTimeOffset.FromUnixTimeMilliseconds(alert.Value.SinceUnixMs) })]),
            ["muted"] = new JsonArray([.. mutes.Select(mute => (JsonNode)new JsonObject { ["server"] = mute.Key.Length == 0 ? null : mute.Key, ["until"] = DateTimeOffset.FromUnixTimeMilliseconds(mute.Value) })]),
        });
    }
}
