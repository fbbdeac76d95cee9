using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;

namespace NexaLoak.Orchestrator.Demo.Emulators.Chats;

/// <summary>
/// The parts of Telegram's Bot API and of Discord's that the fleet uses, on one port of 127.0.0.1, with one operator who writes in both. Like the real ones, Telegram forgets a message
/// once later ones are asked for, and lets one program listen at a time; Discord keeps all.
/// </summary>
internal sealed class ChatEmulator : IAsyncDisposable
{
    /// <summary>The operator's account, and his chat with the bot.</summary>
    public const long Operator = 4711;

    /// <summary>The channel at Discord.</summary>
    public const long Channel = 815;

    /// <summary>The token of both bots.</summary>
    public const string Token = "123456789:AAF0emulated0token0of0a0bot0000000000";

    /// <summary>A Telegram group that the bot is in.</summary>
    public const long Group = -4_000_000_001;

    /// <summary>The ID of <see cref="Group"/> after <see cref="MigrateGroup"/>.</summary>
    public const long Supergroup = -1_004_000_000_001;

    private const int MaxTextLength = 4_096;
    private const int MaxDiscordLength = 2_000;
    private const int SuppressEmbeds = 4;
    private const int WebhookBurst = 5;
    private const int MaxCallbackBytes = 64;

    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private readonly WebApplication _app;
    private readonly Lock _gate = new();
    private readonly List<(long Id, JsonObject Update)> _updates = [];
    /// <summary>An account at Telegram that has blocked the bot.</summary>
    public const long Blocker = 5;

    private readonly List<JsonObject> _messages = [];
    private readonly ConcurrentQueue<ChatReply> _replies = new();
    private long _last = 1_000;
    private int _listeners;
    private int _webhookRequests;
    private int _redirects;
    private volatile bool _isMigrated;

    private ChatEmulator()
    {
        _app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app.Run(AnswerAsync);
    }

    /// <summary>Where both are.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>A Discord webhook. It rate-limits every sixth request.</summary>
    public Uri Webhook => new(Address, "discord/webhooks/1/secret");

    /// <summary>How many messages were sent to the old ID of the migrated group.</summary>
    public int Redirects => Volatile.Read(ref _redirects);

    /// <summary>What the fleet has said, the oldest first.</summary>
    public IReadOnlyCollection<ChatReply> Replies => _replies;

    /// <summary>How many messages Telegram keeps still.</summary>
    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return _updates.Count;
            }
        }
    }

    /// <summary>What an operator writes to have the fleet use both.</summary>
    public string Document => new JsonObject
    {
        ["afterSeconds"] = 3,
        ["telegram"] = new JsonObject { ["api"] = Address.ToString(), ["token"] = Token, ["people"] = People() },
        ["discord"] = new JsonObject { ["api"] = new Uri(Address, "discord/").ToString(), ["token"] = Token, ["channel"] = Channel, ["people"] = People() },
    }.ToJsonString();

    /// <summary>Starts it on a free port.</summary>
    public static async Task<ChatEmulator> StartAsync(CancellationToken cancellationToken)
    {
        var emulator = new ChatEmulator();
        await emulator._app.StartAsync(cancellationToken);
        emulator.Address = new Uri(emulator._app.Urls.Single() + "/");
        return emulator;
    }

    /// <summary>Somebody writes to the bot at Telegram; the operator unless it is said otherwise.</summary>
    public void Write(string text, long author = Operator)
    {
        lock (_gate)
        {
            _updates.Add((++_last, new JsonObject
            {
                ["update_id"] = _last,
                ["message"] = new JsonObject { ["message_id"] = _last, ["date"] = Now(), ["chat"] = Chat(author), ["from"] = Person(author), ["text"] = text },
            }));
        }
    }

    /// <summary>The operator presses the key below a message at Telegram.</summary>
    public void Press(string data)
    {
        lock (_gate)
        {
            _updates.Add((++_last, new JsonObject
            {
                ["update_id"] = _last,
                ["callback_query"] = new JsonObject
                {
                    ["id"] = _last.ToString(CultureInfo.InvariantCulture), ["from"] = Person(Operator), ["chat_instance"] = "1", ["data"] = data,
                    ["message"] = new JsonObject { ["message_id"] = 1, ["date"] = Now(), ["chat"] = Chat(Operator), ["text"] = "?" },
                },
            }));
        }
    }

    /// <summary>Turns <see cref="Group"/> into a supergroup, optionally with the service message that announces it.</summary>
    public void MigrateGroup(bool announce)
    {
        _isMigrated = true;
        if (!announce)
        {
            return;
        }

        lock (_gate)
        {
            var notice = new JsonObject { ["date"] = Now(), ["chat"] = Chat(Group), ["migrate_to_chat_id"] = Supergroup };
            _updates.Add((++_last, new JsonObject { ["update_id"] = _last, ["message"] = notice }));
        }
    }

    /// <summary>The operator writes into the channel at Discord.</summary>
    public void WriteToChannel(string text)
    {
        lock (_gate)
        {
            _messages.Add(Message(text, Operator));
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static long Now() => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    private static JsonArray People() => new(new JsonObject { ["id"] = Operator, ["may"] = "operate" });

    private static JsonObject Person(long id) => new() { ["id"] = id, ["is_bot"] = false, ["first_name"] = "Operator", ["username"] = id == Operator ? "operator" : "stranger" };

    private static JsonObject Chat(long id) => new() { ["id"] = id, ["type"] = "private" };

    private JsonObject Message(string text, long author) => new JsonObject
    {
        ["id"] = (++_last).ToString(CultureInfo.InvariantCulture), ["content"] = text,
        ["channel_id"] = $"{Channel}", ["timestamp"] = CloudJson.Time(DateTimeOffset.UtcNow),
        ["author"] = new JsonObject { ["id"] = $"{author}", ["username"] = author == Operator ? "operator" : "nexaloak" }.With(
            """ "avatar": null, "discriminator": "0", "public_flags": 0, "flags": 0, "global_name": null, "primary_guild": null """),
    }.With(
        """
        "type": 0, "flags": 0, "mentions": [], "mention_roles": [], "mention_everyone": false, "attachments": [], "embeds": [],
        "components": [], "edited_timestamp": null, "pinned": false, "tts": false
        """);

    private async Task AnswerAsync(HttpContext context)
    {
        string path = context.Request.Path.Value!;
        JsonElement body = context.Request.HasFormContentType ? await ReadFormAsync(context.Request)
            : HttpMethods.IsPost(context.Request.Method) ? (await JsonDocument.ParseAsync(context.Request.Body)).RootElement : default;
        (int status, JsonNode answer) = path.StartsWith("/discord/", StringComparison.Ordinal)
            ? AnswerDiscord(context, body)
            : !path.StartsWith($"/bot{Token}/", StringComparison.Ordinal) ? (StatusCodes.Status401Unauthorized, Refusal(StatusCodes.Status401Unauthorized, "Unauthorized"))
            : await AnswerBotAsync(path[(path.LastIndexOf('/') + 1)..], body, context.RequestAborted);
        context.Response.StatusCode = status;
        if (status != StatusCodes.Status204NoContent)
        {
            context.Response.ContentType = "application/json";
            await context.Response.WriteAsync(answer.ToJsonString(), context.RequestAborted);
        }
    }

    // A file becomes a field with its content in Base64.
    private static async Task<JsonElement> ReadFormAsync(HttpRequest request)
    {
        IFormCollection form = await request.ReadFormAsync();
        var fields = new JsonObject(form.Select(field => KeyValuePair.Create(field.Key, (JsonNode?)field.Value.ToString())));
        foreach (IFormFile file in form.Files)
        {
            using var content = new MemoryStream();
            await file.CopyToAsync(content);
            fields[file.Name] = Convert.ToBase64String(content.ToArray());
        }

        return JsonElement.Parse(fields.ToJsonString());
    }

    private static JsonObject Refusal(int status, string why) => new() { ["ok"] = false, ["error_code"] = status, ["description"] = why };

    private static (int Status, JsonNode Answer) BadRequest(string why) =>
        (StatusCodes.Status400BadRequest, Refusal(StatusCodes.Status400BadRequest, $"Bad Request: {why}"));

    private async Task<(int Status, JsonNode Answer)> AnswerBotAsync(string method, JsonElement body, CancellationToken aborted)
    {
        switch (method)
        {
            case "getUpdates":
                return await UpdatesAsync(body.TryGetProperty("offset", out JsonElement offset) ? offset.GetInt64() : 0, aborted);
            case "sendMessage" or "sendDocument" when ChatOf(body) == Blocker:
                return (StatusCodes.Status403Forbidden, Refusal(StatusCodes.Status403Forbidden, "Forbidden: bot was blocked by the user"));
            case "sendMessage" or "sendDocument" when _isMigrated && ChatOf(body) == Group:
                Interlocked.Increment(ref _redirects);
                (int status, JsonNode refusal) = BadRequest("group chat was upgraded to a supergroup chat");
                refusal["parameters"] = new JsonObject { ["migrate_to_chat_id"] = Supergroup };
                return (status, refusal);
            case "sendMessage" when body.Text("text").Length is 0 or > MaxTextLength:
                return BadRequest("message text is empty or too long");
            case "sendMessage":
                string? key = body.TryGetProperty("reply_markup", out JsonElement keys) ? keys.GetProperty("inline_keyboard")[0][0].GetProperty("callback_data").GetString() : null;
                if (key is not null && Encoding.UTF8.GetByteCount(key) is 0 or > MaxCallbackBytes)
                {
                    return BadRequest("BUTTON_DATA_INVALID");
                }

                bool hasPreview = !body.TryGetProperty("link_preview_options", out JsonElement preview)
                    || !preview.TryGetProperty("is_disabled", out JsonElement disabled) || !disabled.GetBoolean();
                _replies.Enqueue(new ChatReply("telegram", body.Text("text"), key) { Recipient = ChatOf(body), HasPreview = hasPreview });
                return (StatusCodes.Status200OK, new JsonObject { ["ok"] = true, ["result"] = new JsonObject { ["message_id"] = 2, ["date"] = Now(), ["chat"] = Chat(Operator), ["text"] = "" } });
            case "sendDocument":
                byte[] document = body.GetProperty("document").GetBytesFromBase64();
                _replies.Enqueue(new ChatReply("telegram", body.Text("caption"), null) { Recipient = ChatOf(body), File = document });
                return (StatusCodes.Status200OK, new JsonObject { ["ok"] = true, ["result"] = new JsonObject { ["message_id"] = 2 } });
            case "answerCallbackQuery":
                return body.Text("callback_query_id").Length == 0
                    ? BadRequest("query ID is invalid")
                    : (StatusCodes.Status200OK, new JsonObject { ["ok"] = true, ["result"] = true });
            default:
                return (StatusCodes.Status404NotFound, Refusal(StatusCodes.Status404NotFound, "Not Found"));
        }
    }

    private async Task<(int Status, JsonNode Answer)> UpdatesAsync(long offset, CancellationToken aborted)
    {
        int listener = Interlocked.Increment(ref _listeners);
        long until = Environment.TickCount64 + (long)LongestWait.TotalMilliseconds;
        while (true)
        {
            lock (_gate)
            {
                if (listener != _listeners)
                {
                    return (StatusCodes.Status409Conflict, Refusal(StatusCodes.Status409Conflict, "Conflict: terminated by other getUpdates request"));
                }

                _updates.RemoveAll(update => update.Id < offset);
                if (_updates.Count > 0 || Environment.TickCount64 >= until)
                {
                    return (StatusCodes.Status200OK, new JsonObject { ["ok"] = true, ["result"] = new JsonArray([.. _updates.Select(update => update.Update.DeepClone())]) });
                }
            }

            await Task.Delay(Look, aborted);
        }
    }

    private static long ChatOf(JsonElement body) => long.Parse(body.GetProperty("chat_id").ToString(), CultureInfo.InvariantCulture);

    private static bool HasEmbeds(JsonElement body) =>
        !body.TryGetProperty("flags", out JsonElement flags) || (flags.GetInt32() & SuppressEmbeds) == 0;

    private static (int Status, JsonNode Answer) DiscordError(int status, string why) =>
        (status, new JsonObject { ["code"] = 0, ["message"] = why });

    private (int Status, JsonNode Answer) AnswerDiscord(HttpContext context, JsonElement body)
    {
        HttpRequest request = context.Request;
        if (request.Headers.UserAgent.Count == 0)
        {
            return DiscordError(StatusCodes.Status403Forbidden, "A User-Agent is required");
        }

        if (HttpMethods.IsPost(request.Method) && body.Text("content").Length is 0 or > MaxDiscordLength)
        {
            return DiscordError(StatusCodes.Status400BadRequest, "Invalid Form Body");
        }

        if (!HttpMethods.IsPost(request.Method) || request.Path != Webhook.AbsolutePath)
        {
            return request.Headers.Authorization == $"Bot {Token}"
                ? (StatusCodes.Status200OK, AnswerChannel(request, body))
                : DiscordError(StatusCodes.Status401Unauthorized, "401: Unauthorized");
        }

        if (Interlocked.Increment(ref _webhookRequests) % (WebhookBurst + 1) == 0)
        {
            context.Response.Headers.RetryAfter = "2";
            const string Limited = """ "code": 0, "message": "You are being rate limited.", "retry_after": 2, "global": false """;
            return (StatusCodes.Status429TooManyRequests, new JsonObject().With(Limited));
        }

        _replies.Enqueue(new ChatReply("webhook", body.Text("content"), null) { HasPreview = HasEmbeds(body) });
        return (StatusCodes.Status204NoContent, new JsonObject());
    }

    private JsonNode AnswerChannel(HttpRequest request, JsonElement body)
    {
        lock (_gate)
        {
            if (HttpMethods.IsPost(request.Method))
            {
                string text = body.GetProperty("content").GetString()!;
                const string Mark = "send: `";
                int at = text.IndexOf(Mark, StringComparison.Ordinal);
                string? confirm = at < 0 ? null : text[(at + Mark.Length)..].TrimEnd('`');
                _replies.Enqueue(new ChatReply("discord", text, confirm) { HasPreview = HasEmbeds(body) });
                JsonObject sent = Message(text, author: 1);
                _messages.Add(sent);
                return sent.DeepClone();
            }

            // The newest first, as Discord has it.
            long after = long.TryParse(request.Query["after"], NumberStyles.None, CultureInfo.InvariantCulture, out long place) ? place : 0;
            int limit = int.Parse(request.Query["limit"].ToString(), CultureInfo.InvariantCulture);
            IEnumerable<JsonObject> later = _messages.Where(message => long.Parse(message["id"]!.GetValue<string>(), CultureInfo.InvariantCulture) > after);
            return new JsonArray([.. (request.Query.ContainsKey("after") ? later.Take(limit) : later.TakeLast(limit)).Reverse().Select(message => message.DeepClone())]);
        }
    }
}
