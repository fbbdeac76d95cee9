using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Providers.Chats.Telegram;

/// <summary>
/// A bot at Telegram, which keeps messages until they are answered: a message is gone for it once the next ones are asked for.
/// </summary>
/// <param name="client">Calls the Bot API.</param>
/// <param name="people">Whom it listens to, by number of the account.</param>
/// <param name="listeners">The chats that are told of the fleet.</param>
/// <param name="time">Tells how old a message is.</param>
/// <param name="logger">Gets group migrations and rejected replies.</param>
internal sealed partial class TelegramChat(
    TelegramClient client, ImmutableDictionary<string, Scopes> people, IReadOnlyList<long> listeners, TimeProvider time, ILogger logger)
    : IChat, IFileChat
{
    private const int LongestText = 4_096;
    private const int LongestData = 64;

    // Whoever asked an hour ago, when no server answered, does not expect it to be done now.
    private static readonly TimeSpan OldAge = TimeSpan.FromMinutes(10);

    private readonly TelegramMigrations _migrations = new(listeners);

    /// <inheritdoc/>
    public string Kind => "telegram";

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, Scopes> People => people;

    /// <inheritdoc/>
    public bool HasRecipients => listeners.Count > 0;

    /// <inheritdoc/>
    public async Task TellAsync(string text, string place, CancellationToken cancellationToken)
    {
        _migrations.Load(place);

        // A chat that has blocked the bot must not keep the others from being notified.
        long[] recipients = _migrations.Recipients;
        List<string> refusals = [];
        foreach (long recipient in recipients)
        {
            if (await SendAsync(recipient, text, button: null, cancellationToken).ConfigureAwait(false) is { } refusal)
            {
                refusals.Add(string.Create(CultureInfo.InvariantCulture, $"chat {recipient} rejected the message ({refusal})"));
            }
        }

        if (refusals.Count > 0)
        {
            throw new ChatException(
                $"Telegram: {string.Join("; ", refusals)}. Send the bot a message from that chat first, or remove the chat from 'tell'.")
            {
                IsPartial = refusals.Count < recipients.Length,
            };
        }
    }

    /// <inheritdoc/>
    public async Task SendFileAsync(string chat, ChatFile file, CancellationToken cancellationToken)
    {
        long id = long.Parse(chat, CultureInfo.InvariantCulture);
        if (await client.SendDocumentAsync(id, file, cancellationToken).ConfigureAwait(false) is { Refusal: { } refusal })
        {
            throw new ChatException($"Telegram: chat {chat} rejected the file ({refusal}). Send the bot a message from that chat first.");
        }
    }

    /// <inheritdoc/>
    public async Task ListenAsync(
        string place,
        Func<ChatMessage, CancellationToken, Task<ChatAnswer?>> answer,
        Func<string, CancellationToken, Task> keepPlace,
        CancellationToken cancellationToken)
    {
        _migrations.Load(place);
        for (long next = 0; ;)
        {
            if (_migrations.Save() is var migrations && migrations != place)
            {
                await keepPlace(migrations, cancellationToken).ConfigureAwait(false);
                place = migrations;
            }

            foreach (TelegramUpdate update in await client.GetUpdatesAsync(next, cancellationToken).ConfigureAwait(false))
            {
                await HandleAsync(update, answer, cancellationToken).ConfigureAwait(false);
                next = update.UpdateId + 1;
            }
        }
    }

    private async Task HandleAsync(
        TelegramUpdate update, Func<ChatMessage, CancellationToken, Task<ChatAnswer?>> answer, CancellationToken cancellationToken)
    {
        if (update.Message is { MigrateToChatId: { } supergroup } notice)
        {
            Follow(notice.Chat.Id, supergroup);
        }

        TelegramPeer? author = update.CallbackQuery?.From ?? update.Message?.From;
        TelegramPeer? chat = update.CallbackQuery?.Message?.Chat ?? update.Message?.Chat;
        string text = update.CallbackQuery?.Data ?? update.Message?.Text ?? "";
        if (author is null || chat is null || text.Length == 0 || update.Message?.Date < (time.GetUtcNow() - OldAge).ToUnixTimeSeconds())
        {
            return;
        }

        string id = author.Id.ToString(CultureInfo.InvariantCulture), updateId = update.UpdateId.ToString(CultureInfo.InvariantCulture);
        var asked = new ChatMessage(updateId, author.Username ?? id, people.GetValueOrDefault(id), text)
        {
            IsPrivate = chat.Id == author.Id,
        };
        if (await answer(asked, cancellationToken).ConfigureAwait(false) is not { } told)
        {
            return;
        }

        // A sender who has blocked the bot gets no reply, and the next update is handled.
        (string, string)? button = told.Confirm is { } data && Encoding.UTF8.GetByteCount(data) <= LongestData ? ("Confirm", data) : null;
        string reply = button is null && told.Confirm is not null ? $"{told.Text}\nTo confirm, send:\n/{told.Confirm}" : told.Text;
        if (await SendAsync(chat.Id, reply, button, cancellationToken).ConfigureAwait(false) is { } refusal)
        {
            LogReplyRejected(chat.Id, refusal);
        }

        if (update.CallbackQuery is { } pressed)
        {
            await client.AnswerCallbackAsync(pressed.Id, cancellationToken).ConfigureAwait(false);
        }
    }

    // Returns why the chat rejected the text, or null.
    private async Task<string?> SendAsync(long chat, string text, (string, string)? button, CancellationToken cancellationToken)
    {
        List<string> parts = MessageParts.Split(text, LongestText);
        for (int i = 0; i < parts.Count; i++)
        {
            TelegramDelivery delivery = await client
                .SendMessageAsync(chat, parts[i], i == parts.Count - 1 ? button : null, cancellationToken).ConfigureAwait(false);
            Follow(chat, delivery.Chat);
            chat = delivery.Chat;
            if (delivery.Refusal is not null)
            {
                return delivery.Refusal;
            }
        }

        return null;
    }

    private void Follow(long from, long to)
    {
        if (_migrations.Follow(from, to))
        {
            LogMigrated(from, to);
        }
    }

    [LoggerMessage(LogLevel.Information, "Telegram group {Group} has become supergroup {Supergroup}, which now gets its alerts.")]
    private partial void LogMigrated(long group, long supergroup);

    [LoggerMessage(LogLevel.Warning, "Telegram chat {Chat} rejected the bot's reply: {Reason}")]
    private partial void LogReplyRejected(long chat, string reason);
}
