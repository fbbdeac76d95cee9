using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Providers.Chats.Discord;

/// <summary>A channel at Discord, read like a mailbox: who leads next goes on behind the last message that was answered.</summary>
/// <param name="api">Where Discord's API is.</param>
/// <param name="token">The bot's token.</param>
/// <param name="channel">The channel, by its number.</param>
/// <param name="people">Whom it listens to, by number of the account.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="time">Waits.</param>
internal sealed class DiscordChat(Uri api, string token, string channel, ImmutableDictionary<string, Scopes> people, HttpClient http, TimeProvider time) : IChat
{
    private const char CommandSign = '!';
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public string Kind => "discord";

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, Scopes> People => people;

    /// <inheritdoc/>
    public Task TellAsync(string text, string place, CancellationToken cancellationToken) => SendAsync(text, cancellationToken);

    /// <inheritdoc/>
    public async Task ListenAsync(string place, Func<ChatMessage, CancellationToken, Task<ChatAnswer?>> answer, Func<string, CancellationToken, Task> keepPlace, CancellationToken cancellationToken)
    {
        // What was said before the fleet listened for the first time is not meant for it.
        if (place.Length == 0)
        {
            place = (await ReadAsync("limit=1", cancellationToken).ConfigureAwait(false)).Select(IdOf).FirstOrDefault("0");
            await keepPlace(place, cancellationToken).ConfigureAwait(false);
        }

        while (true)
        {
            foreach (DiscordMessage message in (await ReadAsync($"after={place}&limit=100", cancellationToken).ConfigureAwait(false)).OrderBy(message => message.Id))
            {
                string text = message.Content ?? "", name = message.Author.Username;
                if (text.StartsWith(CommandSign) && await answer(new ChatMessage(IdOf(message), name, people.GetValueOrDefault(message.Author.Id), text[1..]), cancellationToken).ConfigureAwait(false) is { } told)
                {
                    string how = told.Confirm is null ? "" : $"\nTo confirm, send: `{CommandSign}{told.Confirm}`";
                    await SendAsync(told.Text + how, cancellationToken).ConfigureAwait(false);
                }

                place = IdOf(message);
                await keepPlace(place, cancellationToken).ConfigureAwait(false);
            }

            await Task.Delay(Interval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string IdOf(DiscordMessage message) => message.Id.ToString(CultureInfo.InvariantCulture);

    private Task<IReadOnlyList<DiscordMessage>> ReadAsync(string query, CancellationToken cancellationToken) =>
        AskAsync(HttpMethod.Get, $"?{query}", null, DiscordJson.Default.IReadOnlyListDiscordMessage, cancellationToken);

    private async Task SendAsync(string text, CancellationToken cancellationToken)
    {
        foreach (string part in MessageParts.Split(text, MessageParts.DiscordLength))
        {
            // Names in the text must not notify anyone, and Discord must not fetch subscription links for a preview.
            var message = new JsonObject
            {
                ["content"] = part,
                ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
                ["flags"] = MessageParts.DiscordSuppressEmbeds,
            };
            await AskAsync(HttpMethod.Post, "", message.ToJsonString(), DiscordJson.Default.DiscordMessage, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private async Task<T> AskAsync<T>(HttpMethod method, string query, string? body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                using var request = new HttpRequestMessage(method, new Uri(api, $"channels/{channel}/messages{query}"));
                request.Headers.Authorization = new AuthenticationHeaderValue("Bot", token);
                request.Headers.UserAgent.ParseAdd("DiscordBot (nexaloak, 1)");
                request.Content = body is null ? null : new StringContent(body, new MediaTypeHeaderValue("application/json"));
                using HttpResponseMessage response = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
                if (response.StatusCode == HttpStatusCode.TooManyRequests)
                {
                    await Task.Delay(response.Headers.RetryAfter?.Delta ?? Interval, time, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                return response.IsSuccessStatusCode
                    ? ProviderJson.Read(await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false), type)
                    : throw new ChatException($"Discord: {Explain(response.StatusCode)}");
            }
            catch (Exception error) when (error is HttpRequestException or JsonException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                throw new ChatException("Discord: it can't be reached, or its response is invalid.", error);
            }
        }
    }

    private static string Explain(HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized => "the token is wrong or was replaced. Create a new one in the Discord developer portal.",
        HttpStatusCode.Forbidden or HttpStatusCode.NotFound =>
            "the bot cannot read or write in the channel. Invite it, and allow it to read the message history and message content.",
        _ => string.Create(CultureInfo.InvariantCulture, $"the request failed with status {(int)status}."),
    };
}
