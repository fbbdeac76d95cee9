using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>The API for alerts, their channels and their mutes.</summary>
internal static class AlertOperations
{
    /// <summary>The longest mute.</summary>
    public const int MaxMuteMinutes = 60 * 24 * 30;

    private static readonly AlertsJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<AlertResponse>> List = new(
        Json,
        "listAlerts",
        "GET /alerts",
        Scopes.Read,
        "List the open alerts.",
        (request, context) =>
            context.Page(
                request,
                context.Fleet.Alerts.Open,
                alert => alert.Key,
                alert => new AlertResponse(alert.Key, alert.Value.Text, Timestamp.Of(alert.Value.SinceUnixMs))
            )
    );

    public static readonly ApiOperation<ContentRequest, AlertConfigResponse> SetConfig = new(
        Json,
        "setAlertConfig",
        "PUT /alert-config",
        Scopes.Admin,
        "Replace the configuration of alert channels and chat bots.",
        SetConfigAsync
    );

    public static readonly ApiOperation<EmptyRequest, AlertConfigResponse> GetConfig = new(
        Json,
        "getAlertConfig",
        "GET /alert-config",
        Scopes.Admin,
        "List the alert channels.",
        (_, context) => ToResponse(context.Get<AlertPlanReader>().Current)
    );

    public static readonly ApiOperation<TelegramRequest, AlertConfigResponse> SetTelegram = new(
        Json,
        "setTelegramBot",
        "PUT /alert-config/telegram",
        Scopes.Admin,
        "Set the bot's token or daily summary, or add, change or remove one account.",
        SetTelegramAsync
    );

    public static readonly ApiOperation<EmptyRequest, AlertConfigResponse> Test = new(
        Json,
        "testAlertConfig",
        "POST /alert-config/test",
        Scopes.Admin,
        "Send a test message to every channel.",
        (_, context) => TestAsync(context)
    );

    public static readonly ApiOperation<PageRequest, Page<AlertMuteResponse>> ListMutes = new(
        Json,
        "listAlertMutes",
        "GET /alert-mutes",
        Scopes.Read,
        "List the active mutes.",
        (request, context) => context.Page(request, ActiveMutes(context), mute => mute.Server ?? "", mute => mute)
    );

    public static readonly ApiOperation<AlertMuteRequest, AlertMuteResponse> Mute = new(
        Json,
        "muteAlerts",
        "POST /alert-mutes",
        Scopes.Operate,
        "Mute or unmute the alerts of one server, or all alerts.",
        MuteAsync
    );

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddAlerts(this IServiceCollection services) =>
        services
            .AddSingleton<AlertDocument>()
            .AddSingleton<AlertPlanReader>()
            .CheckSecretWith<AlertPlanReader>()
            .AddSingleton<ITelegramFiles, AlertChannels>()
            .AddSingleton<IStatusSource, MissingAlertChannels>()
            .AddSingleton<Messenger>()
            .AddSingleton<ChatDesk>()
            .AddController<NoLeaderWatch>()
            .AddController<AlertController>()
            .AddController<ChatController>()
            .AddController<Announcer>();

    /// <summary>Adds the routes.</summary>
    public static void MapAlerts(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(List, GetConfig, SetConfig, SetTelegram, Test, ListMutes, Mute);

    /// <summary>The mutes that have not expired.</summary>
    public static AlertMuteResponse[] ActiveMutes(RequestContext context)
    {
        long now = context.NowUnixMs;
        return [.. context.Fleet.Alerts.Mutes.Where(mute => mute.Value > now).Select(mute => ToMute(mute.Key, mute.Value, now))];
    }

    private static async Task<AlertConfigResponse> SetConfigAsync(ContentRequest request, RequestContext context)
    {
        AlertPlan plan = await ReadAsync(request.Content, context);
        await context.Get<IFleetSecrets>().SetAsync(SecretNames.Alerts, request.Content, context.Caller.Name, context.Cancellation);
        return ToResponse(plan);
    }

    private static async Task<AlertConfigResponse> SetTelegramAsync(TelegramRequest request, RequestContext context)
    {
        FleetData basis = context.Fleet;
        JsonObject config = ConfigurationSource.Edit("alerts", context.Get<AlertPlanReader>().RequireText());
        JsonNode bot = config["telegram"] ??= new JsonObject();
        if (request.Token is not null)
        {
            bot["token"] = request.Token;
        }

        if (request.AccountId is not null)
        {
            SetAccount(bot, request.AccountId, request.Scopes ?? ["read"], isNewBot: request.Token is not null);
        }

        if (request.DailySummary?.Trim() is { } summary)
        {
            config.Remove(AlertDocument.SummaryKey);
            summary.NullIfEmpty().IfGiven(value => config[AlertDocument.SummaryKey] = value);
        }

        string text = config.ToJsonString();
        AlertPlan plan = await ReadAsync(text, context);
        await context.Get<IFleetSecrets>().ReplaceAsync(basis, SecretNames.Alerts, text, context.Caller.Name, context.Cancellation);
        return ToResponse(plan);
    }

    private static async Task<AlertPlan> ReadAsync(string text, RequestContext context)
    {
        AlertPlan plan = OperatorException.Validate(() => context.Get<AlertDocument>().Read(text));

        // An earlier version would refuse the whole config, and send no alerts.
        if (plan.DailySummary is not null)
        {
            await context.Get<FleetRequests>().WaitForVersionAsync(6, context.Cancellation);
        }

        return plan;
    }

    private static void SetAccount(JsonNode bot, string typed, IReadOnlyList<string> scopes, bool isNewBot)
    {
        if (!long.TryParse(typed, CultureInfo.InvariantCulture, out long account) || account <= 0)
        {
            throw OperatorException.Invalid(
                Message.Of(
                    "invalid_account",
                    $"A Telegram account is a number such as 123456789, not a user name. @userinfobot shows yours."
                )
            );
        }

        JsonArray people = (bot["people"] ??= new JsonArray()).AsArray();
        if (!isNewBot && scopes.Count > 0 && people.LastOrDefault(person => IsAccount(person?["id"])) is { } known)
        {
            // New permissions do not change who gets alerts.
            known["may"] = string.Join(',', scopes);
            people.RemoveAll(person => person != known && IsAccount(person?["id"]));
            return;
        }

        var recipients = bot["tell"] as JsonArray;
        people.RemoveAll(person => IsAccount(person?["id"]));
        recipients?.RemoveAll(IsAccount);
        if (scopes.Count > 0)
        {
            people.Add((JsonNode)new JsonObject { ["id"] = account, ["may"] = string.Join(',', scopes) });
            recipients?.Add((JsonNode)account);
        }

        bool IsAccount(JsonNode? id) => id?.ToString() == account.ToString(CultureInfo.InvariantCulture);
    }

    private static async Task<AlertConfigResponse> TestAsync(RequestContext context)
    {
        AlertPlan plan = context.Get<AlertPlanReader>().Current;
        if (plan.IsEmpty)
        {
            throw new OperatorException(
                Message.Of("no_alert_channel", $"No alert channel is configured. Set one with 'nexaloak alerts set FILE'.")
            );
        }

        string text = $"This is a test, sent by {context.Caller.Name}.";
        IReadOnlyList<string> failures = context.IsDryRun
            ? []
            : (await context.Get<Messenger>().TellAsync(plan, text, context.Cancellation)).Failures;
        return failures.Count == 0
            ? ToResponse(plan)
            : throw OperatorException.Unavailable(
                Message.Of("test_undelivered", $"The test message was not delivered to every channel. {string.Join(' ', failures):errors}")
            );
    }

    private static async Task<AlertMuteResponse> MuteAsync(AlertMuteRequest request, RequestContext context)
    {
        if (request.Minutes is < 0 or > MaxMuteMinutes)
        {
            throw OperatorException.Invalid($"'minutes' must be 0 to {MaxMuteMinutes}.");
        }

        long now = context.NowUnixMs;
        long until = request.Minutes == 0 ? 0 : now + (request.Minutes * TimeSpan.MillisecondsPerMinute);
        await context.SendAsync(
            new Command
            {
                MuteAlerts = new MuteAlerts { Server = request.Server ?? "", UntilUnixMs = until },
            }
        );
        return ToMute(request.Server ?? "", until, now);
    }

    // A webhook's URL may contain a secret, so only its host is shown.
    private static AlertConfigResponse ToResponse(AlertPlan plan) =>
        new(
            [.. plan.Webhooks.Select(webhook => webhook.Host), .. plan.Chats.Select(chat => chat.Kind)],
            plan.After.TotalSeconds,
            [
                .. plan
                    .Chats.Where(chat => chat.Kind == "telegram")
                    .SelectMany(chat => chat.People.OrderBy(person => person.Key, StringComparer.Ordinal))
                    .Select(person => new ChatAccount(person.Key, ScopeWords.Of(person.Value))),
            ],
            plan.DailySummary?.ToString("HH:mm", CultureInfo.InvariantCulture)
        );

    private static AlertMuteResponse ToMute(string server, long untilUnixMs, long nowUnixMs) =>
        new(
            server.Length == 0 ? null : server,
            Timestamp.OrNull(untilUnixMs),
            (int)Math.Ceiling(Math.Max(0, untilUnixMs - nowUnixMs) / (double)TimeSpan.MillisecondsPerMinute)
        );
}
