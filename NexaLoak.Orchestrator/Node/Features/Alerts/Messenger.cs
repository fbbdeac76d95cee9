using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Tells people something by all ways that an operator has named.</summary>
internal sealed partial class Messenger(NodeDescription self, FleetState state, TimeProvider time, ILogger<Messenger> logger) : IDisposable
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan DefaultRetryAfter = TimeSpan.FromSeconds(2);

    private readonly HttpClient _http = OutgoingHttp.Create(Patience);

    /// <summary>Sends a text to every channel, and logs each failure.</summary>
    public async Task<Delivery> TellAsync(AlertPlan plan, string text, CancellationToken cancellationToken)
    {
        string named = $"{state.View.Fleet.MainName(self.Domain)}: {text}";
        IEnumerable<Task<Delivery>> webhooks = plan.Webhooks.Select(webhook =>
            TryAsync($"the webhook at {webhook.Host}", () => PostAsync(webhook, named, cancellationToken), cancellationToken));
        IEnumerable<Task<Delivery>> chats = plan.Chats.Select(chat => TryAsync(
            chat.Kind,
            () => chat.TellAsync(named, state.View.Fleet.Alerts.Chats.GetValueOrDefault(chat.Kind, ""), cancellationToken),
            cancellationToken));
        Delivery[] all = await Task.WhenAll(webhooks.Concat(chats)).ConfigureAwait(false);
        return new Delivery(all.Any(one => one.IsDelivered), [.. all.SelectMany(one => one.Failures)]);
    }

    /// <summary>Lets an address outside know that the fleet is there.</summary>
    public Task PingAsync(Uri address, CancellationToken cancellationToken) =>
        TryAsync(
            $"the ping URL at {address.Host}", async () => Require(await _http.GetAsync(address, cancellationToken).ConfigureAwait(false)),
            cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task PostAsync(Uri webhook, string text, CancellationToken cancellationToken)
    {
        foreach (string part in MessageParts.Split(text, MessageParts.DiscordLength))
        {
            // Slack, Mattermost and Rocket.Chat read "text", Discord "content". The other fields turn off link previews and mentions.
            var message = new JsonObject
            {
                ["text"] = part,
                ["content"] = part,
                ["unfurl_links"] = false,
                ["unfurl_media"] = false,
                ["flags"] = MessageParts.DiscordSuppressEmbeds,
                ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
            };
            Require(await PostWithRetryAsync(webhook, message.ToJsonString(), cancellationToken).ConfigureAwait(false));
        }
    }

    // The parts of a long message can exceed a rate limit. Without a retry, only the first ones would ever arrive.
    private async Task<HttpResponseMessage> PostWithRetryAsync(Uri webhook, string json, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            using var body = new StringContent(json, new MediaTypeHeaderValue("application/json"));
            HttpResponseMessage response = await _http.PostAsync(webhook, body, cancellationToken).ConfigureAwait(false);
            TimeSpan wait = response.Headers.RetryAfter?.Delta ?? DefaultRetryAfter;
            if (response.StatusCode != HttpStatusCode.TooManyRequests || attempt == MaxAttempts || wait > Patience)
            {
                return response;
            }

            response.Dispose();
            await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static void Require(HttpResponseMessage answer)
    {
        using (answer)
        {
            if (!answer.IsSuccessStatusCode)
            {
                throw new ChatException(string.Create(
                    CultureInfo.InvariantCulture, $"the request failed with status {(int)answer.StatusCode}."));
            }
        }
    }

    private async Task<Delivery> TryAsync(string way, Func<Task> tell, CancellationToken cancellationToken)
    {
        try
        {
            await tell().ConfigureAwait(false);
            return new Delivery(IsDelivered: true, []);
        }
        catch (Exception error) when (error is ChatException or HttpRequestException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // An address may hold a secret, and so may what is said of a failed request.
            string reason = error is ChatException ? error.Message : $"it can't be reached: {OutgoingHttp.Describe(error)}.";
            LogFailed(way, reason);
            return new Delivery(error is ChatException { IsPartial: true }, [$"{way}: {reason}"]);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Failed to notify {Way}: {Reason}")]
    private partial void LogFailed(string way, string reason);
}
