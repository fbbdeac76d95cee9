using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Chats.Telegram;
using NexaLoak.Tests.Orchestrator.Providers;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Alerts;

/// <summary>The Bot API client's requests, rate limiting and errors.</summary>
public sealed class TelegramClientTests
{
    private const string Secret = "AAFsecret";
    private const string Success = """{"ok":true,"result":[]}""";

    private ScriptedProvider _api = null!;
    private SkippingTimeProvider _time = null!;
    private TelegramClient _client = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _api = await ScriptedProvider.StartAsync();
        _time = new SkippingTimeProvider();
        _client = new TelegramClient(new Uri(_api.Address, "ignored/"), $"12:{Secret}", _api.Http, _time);
    }

    [TearDown]
    public async Task StopAsync() => await _api.DisposeAsync();

    [Test]
    public async Task Requests_have_the_form_of_the_Bot_API()
    {
        List<string> requests = [];
        _api.Respond = (path, body) =>
        {
            requests.Add($"{path} {body}");
            return (200, Success);
        };

        await _client.GetUpdatesAsync(7, default);
        await _client.SendMessageAsync(-5, "hi", ("Go", "yes"), default);
        await _client.AnswerCallbackAsync("9", default);

        const string NoPreview = "\"link_preview_options\":{\"is_disabled\":true}";
        const string Keyboard = """{"inline_keyboard":[[{"text":"Go","callback_data":"yes"}]]}""";
        string[] expected =
        [
            """/bot12:AAFsecret/getUpdates {"offset":7,"timeout":25,"allowed_updates":["message","callback_query"]}""",
            $$"""/bot12:AAFsecret/sendMessage {"chat_id":-5,"text":"hi",{{NoPreview}},"reply_markup":{{Keyboard}}}""",
            """/bot12:AAFsecret/answerCallbackQuery {"callback_query_id":"9"}""",
        ];
        Assert.That(requests, Is.EqualTo(expected));
    }

    [Test]
    public async Task A_rate_limited_request_is_repeated_after_retry_after()
    {
        List<double> seconds = RateLimit(times: 2, retryAfter: 17);

        Assert.That(await _client.SendMessageAsync(5, "hi", null, default), Is.EqualTo(new TelegramDelivery(5, null)));
        Assert.That(seconds, Is.EqualTo([0, 17, 34]));
    }

    [Test]
    public async Task Retries_are_bounded()
    {
        List<double> seconds = RateLimit(times: int.MaxValue, retryAfter: 1);

        await Assert.ThatAsync(
            () => _client.GetUpdatesAsync(0, default),
            Throws.TypeOf<ChatException>().With.Message.Contains("rate-limited")
        );
        Assert.That(seconds, Has.Count.EqualTo(3));
    }

    [Test]
    public async Task A_long_limit_fails_calls_at_once_and_nothing_is_sent_until_it_ends()
    {
        List<double> seconds = RateLimit(times: 1, retryAfter: 600);

        await Assert.ThatAsync(() => _client.SendMessageAsync(5, "hi", null, default), Throws.TypeOf<ChatException>());
        await Assert.ThatAsync(() => _client.GetUpdatesAsync(0, default), Throws.TypeOf<ChatException>());
        _time.Advance(TimeSpan.FromSeconds(590));
        await _client.GetUpdatesAsync(0, default);

        Assert.That(seconds, Is.EqualTo([0, 600]));
    }

    [TestCase(401, """{"ok":false,"description":"PATH"}""", "@BotFather")]
    [TestCase(409, """{"ok":false,"description":"PATH"}""", "another program")]
    [TestCase(500, """{"ok":false,"description":"no route to PATH"}""", "no route to /bot12:[token]/getUpdates")]
    [TestCase(502, "<html>PATH</html>", "status 502")]
    [TestCase(200, "not found: PATH", "status 200")]
    [TestCase(200, """{"ok":true,"result":"PATH"}""", "malformed")]
    public void An_error_names_its_cause_and_never_the_token(int status, string body, string cause)
    {
        _api.Respond = (path, _) => (status, body.Replace("PATH", path, StringComparison.Ordinal));

        Assert.That(
            async () => await _client.GetUpdatesAsync(0, default),
            Throws
                .TypeOf<ChatException>()
                .With.Message.Contains(cause)
                .And.Matches<ChatException>(error => !error!.ToString().Contains(Secret, StringComparison.Ordinal))
        );
    }

    [TestCase(32, true)]
    [TestCase(33, false)]
    public async Task A_button_is_left_out_when_its_data_exceeds_64_bytes(int letters, bool hasButton)
    {
        await using ChatEmulator emulator = await ChatEmulator.StartAsync(default);
        JsonObject document = JsonNode.Parse(emulator.Document)!.AsObject();
        document.Remove("discord");
        IChat chat = new AlertDocument([new TelegramReader(_api.Http, TimeProvider.System)]).Read(document.ToJsonString()).Chats.Single();
        var answer = new ChatAnswer(new string('x', 5_000), new string('я', letters));
        using var stop = new CancellationTokenSource();
        emulator.Press("ask");

        Task listening = chat.ListenAsync("", (_, _) => Task.FromResult<ChatAnswer?>(answer), (_, _) => Task.CompletedTask, stop.Token);
        await Eventually.Holds(() => listening.IsCompleted || emulator.Waiting == 0, "the update is confirmed");
        await stop.CancelAsync();

        await Assert.ThatAsync(() => listening, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(
            emulator.Replies.Select(reply => (reply.Text.Length, reply.Confirm)),
            Is.EqualTo([(4_096, null), hasButton ? (904, answer.Confirm) : (904 + $"\nTo confirm, send:\n/{answer.Confirm}".Length, null)])
        );
    }

    // Returns the time of each request.
    private List<double> RateLimit(int times, int retryAfter)
    {
        List<double> seconds = [];
        _api.Respond = (_, _) =>
        {
            seconds.Add(_time.Elapsed.TotalSeconds);
            return seconds.Count > times
                ? (200, Success)
                : (429, $$"""{"ok":false,"parameters":{"retry_after":{{retryAfter}}},"error_code":429}""");
        };
        return seconds;
    }
}
