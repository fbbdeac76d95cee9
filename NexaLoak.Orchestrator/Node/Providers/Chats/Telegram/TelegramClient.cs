using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Fleet;
using static System.FormattableString;

namespace NexaLoak.Orchestrator.Providers.Chats.Telegram;

/// <summary>
/// The Bot API methods that the bot needs. Every failure is a <see cref="ChatException"/>. It has no inner exception,
/// because the token is part of each URL and an error page may repeat it. Thread-safe.
/// </summary>
/// <param name="api">The API server. Its path is ignored.</param>
/// <param name="token">The bot's token.</param>
/// <param name="http">Sends the requests; its timeout must exceed that of a long poll.</param>
/// <param name="time">Times the waits of rate limiting.</param>
internal sealed class TelegramClient(Uri api, string token, HttpClient http, TimeProvider time)
{
    private const int LongPollSeconds = 25;
    private const int MaxAttempts = 3;
    private const int DefaultRetryAfterSeconds = 5;
    private const int MaxRetryAfterSeconds = 86_400;
    private const long MaxFileBytes = 50_000_000;
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private long _pausedUntil = time.GetTimestamp();

    /// <summary>Waits for updates from <paramref name="offset"/> on, which confirms all earlier ones.</summary>
    public async Task<IReadOnlyList<TelegramUpdate>> GetUpdatesAsync(long offset, CancellationToken cancellationToken)
    {
        var request = new JsonObject
        {
            ["offset"] = offset,
            ["timeout"] = LongPollSeconds,
            ["allowed_updates"] = new JsonArray("message", "callback_query"),
        };
        (HttpStatusCode status, TelegramResponse response) = await CallAsync("getUpdates", request, cancellationToken)
            .ConfigureAwait(false);
        return response.Ok ? ReadResult(response, TelegramJson.Default.IReadOnlyListTelegramUpdate) : throw Refusal(status, response);
    }

    /// <summary>Sends plain text, optionally with one button below it. Follows a group that has become a supergroup.</summary>
    public async Task<TelegramDelivery> SendMessageAsync(
        long chat,
        string text,
        (string Label, string Data)? button,
        CancellationToken cancellationToken
    )
    {
        // For a preview, Telegram would fetch a subscription link and so learn the servers' addresses.
        var request = new JsonObject
        {
            ["chat_id"] = chat,
            ["text"] = text,
            ["link_preview_options"] = new JsonObject { ["is_disabled"] = true },
        };
        if (button is var (label, data))
        {
            JsonNode row = new JsonArray(new JsonObject { ["text"] = label, ["callback_data"] = data });
            request["reply_markup"] = new JsonObject { ["inline_keyboard"] = new JsonArray(row) };
        }

        return await DeliverAsync("sendMessage", chat, ToChat, cancellationToken).ConfigureAwait(false);

        HttpContent ToChat(long id)
        {
            request["chat_id"] = id;
            return ToContent(request);
        }
    }

    /// <summary>Sends a file without a notification sound. Follows a group that has become a supergroup.</summary>
    public Task<TelegramDelivery> SendDocumentAsync(long chat, ChatFile file, CancellationToken cancellationToken)
    {
        if (file.Blocks.Sum(block => (long)block.Length) > MaxFileBytes)
        {
            throw new ChatException(
                Invariant($"Telegram: bots can send at most {MaxFileBytes / 1_000_000} MB. Use an upload URL instead.")
            );
        }

        using var joined = new MemoryStream();
        foreach (byte[] block in file.Blocks)
        {
            joined.Write(block);
        }

        ReadOnlyMemory<byte> bytes = joined.GetBuffer().AsMemory(0, (int)joined.Length);
        return DeliverAsync("sendDocument", chat, ToChat, cancellationToken);

        // RFC 7578 quotes the names, which .NET does not do by itself.
        HttpContent ToChat(long id) =>
            new MultipartFormDataContent
            {
                { new StringContent(Invariant($"{id}")), "\"chat_id\"" },
                { new StringContent(file.Caption), "\"caption\"" },
                { new StringContent("true"), "\"disable_notification\"" },
                new ReadOnlyMemoryContent(bytes)
                {
                    Headers =
                    {
                        ContentDisposition = new("form-data") { Name = "\"document\"", FileName = $"\"{file.Name}\"" },
                    },
                },
            };
    }

    /// <summary>Stops the progress indicator of a pressed button. Telegram answers 400 once it has stopped by itself.</summary>
    public async Task AnswerCallbackAsync(string id, CancellationToken cancellationToken)
    {
        var request = new JsonObject { ["callback_query_id"] = id };
        (HttpStatusCode status, TelegramResponse response) = await CallAsync("answerCallbackQuery", request, cancellationToken)
            .ConfigureAwait(false);
        if (!response.Ok && status is not HttpStatusCode.BadRequest)
        {
            throw Refusal(status, response);
        }
    }

    private static StringContent ToContent(JsonObject request) => new(request.ToJsonString(), new MediaTypeHeaderValue("application/json"));

    private async Task<TelegramDelivery> DeliverAsync(
        string method,
        long chat,
        Func<long, HttpContent> toChat,
        CancellationToken cancellationToken
    )
    {
        (HttpStatusCode status, TelegramResponse response) = await CallAsync(method, () => toChat(chat), cancellationToken)
            .ConfigureAwait(false);
        if (response is { Ok: false, Parameters.MigrateToChatId: { } supergroup })
        {
            chat = supergroup;
            (status, response) = await CallAsync(method, () => toChat(chat), cancellationToken).ConfigureAwait(false);
        }

        return response.Ok || status is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden
            ? new TelegramDelivery(chat, response.Ok ? null : Redact(response.Description ?? "no reason given"))
            : throw Refusal(status, response);
    }

    private Task<(HttpStatusCode, TelegramResponse)> CallAsync(string method, JsonObject request, CancellationToken cancellationToken) =>
        CallAsync(method, () => ToContent(request), cancellationToken);

    private async Task<(HttpStatusCode, TelegramResponse)> CallAsync(
        string method,
        Func<HttpContent> request,
        CancellationToken cancellationToken
    )
    {
        for (int attempt = 1; ; attempt++)
        {
            TimeSpan wait = time.GetElapsedTime(time.GetTimestamp(), Volatile.Read(ref _pausedUntil));
            if (wait > MaxWait || attempt > MaxAttempts)
            {
                throw new ChatException("Telegram: the bot is rate-limited. Try again later.");
            }

            if (wait > TimeSpan.Zero)
            {
                await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
            }

            (HttpStatusCode status, TelegramResponse response) = await ExchangeAsync(method, request, cancellationToken)
                .ConfigureAwait(false);
            if (status is not HttpStatusCode.TooManyRequests)
            {
                return (status, response);
            }

            int seconds = Math.Clamp(response.Parameters?.RetryAfter ?? DefaultRetryAfterSeconds, 1, MaxRetryAfterSeconds);
            Volatile.Write(ref _pausedUntil, time.GetTimestamp() + (seconds * time.TimestampFrequency));
        }
    }

    private async Task<(HttpStatusCode, TelegramResponse)> ExchangeAsync(
        string method,
        Func<HttpContent> request,
        CancellationToken cancellationToken
    )
    {
        string escaped = string.Join(':', token.Split(':').Select(Uri.EscapeDataString));
        using HttpContent content = request();
        HttpStatusCode status = default;
        try
        {
            using HttpResponseMessage response = await http.PostAsync(new Uri(api, $"/bot{escaped}/{method}"), content, cancellationToken)
                .ConfigureAwait(false);
            status = response.StatusCode;
            byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            return (status, ProviderJson.Read(body, TelegramJson.Default.TelegramResponse));
        }
        catch (JsonException)
        {
            throw new ChatException(Invariant($"Telegram: the response with status {(int)status} is not from the Bot API."));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new ChatException(
                "Telegram: it can't be reached: "
                    + (error is HttpRequestException ? Redact(OutgoingHttp.MessageOf(error)) : "the request timed out.")
            );
        }
    }

    private static T ReadResult<T>(TelegramResponse response, JsonTypeInfo<T> type)
    {
        try
        {
            return ProviderJson.Read(response.Result, type);
        }
        catch (JsonException error)
        {
            throw new ChatException($"Telegram: the result is malformed at {error.Path}.");
        }
    }

    private ChatException Refusal(HttpStatusCode status, TelegramResponse response) =>
        new(
            status switch
            {
                HttpStatusCode.Unauthorized or HttpStatusCode.NotFound =>
                    "Telegram: the token is wrong or was replaced. Get the current one from @BotFather.",
                HttpStatusCode.Conflict => "Telegram: another program reads the bot's messages. Give the fleet a bot of its own.",
                _ => Invariant(
                    $"Telegram: the request failed with status {(int)status}: {Redact(response.Description ?? "no reason given")}"
                ),
            }
        );

    // The part before the colon is the bot's public ID, and an echo may encode the colon.
    private string Redact(string text) =>
        FleetRules.ToText(
            token.Split(':', 2) is [_, { Length: > 0 } secret] ? text.Replace(secret, "[token]", StringComparison.Ordinal) : text
        );
}
