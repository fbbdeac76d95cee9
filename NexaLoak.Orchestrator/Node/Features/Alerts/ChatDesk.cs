using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.WebUtilities;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>
/// Answers people in chats. Whatever changes something goes through the same routes as all commands do, after a question that is good for some minutes; each message is carried out
/// once, also when the next leader reads it again.
/// </summary>
internal sealed partial class ChatDesk(NodeDescription self, StatusReader reader, FleetState state, FloodGuard floods, TimeProvider time, ILogger<ChatDesk> logger)
{
    public const string FleetLabel = "Fleet:";

    private const int UsualMuteMinutes = 120;
    private const double SaysPerSecond = 0.5;
    private const int SaysAtOnce = 20;

    private static readonly ChatCommand[] Commands =
    [
        new("status", Scopes.Read, "show the fleet's status"),
        new("servers", Scopes.Read, "list the servers"),
        new("traffic", Scopes.Read, "show online users and traffic"),
        new("metrics", Scopes.Read, "show Raft's state, response times, CPU, memory, users, traffic, crashes and bans"),
        new("bans", Scopes.Read, "show ban states and observer reports") { Path = _ => "bans" },
        new("login", Scopes.Read, "get a login link for the dashboard"),
        .. UserChatCommands.All,
        new("logs", Scopes.Operate, "SERVER: show the end of the server's log")
        {
            Path = name => $"servers/{Uri.EscapeDataString(name)}/log", NeedsName = true,
        },
        new("drain", Scopes.Operate, "SERVER: remove the server from DNS")
        {
            Path = name => $"servers/{Uri.EscapeDataString(name)}/drain", NeedsName = true, IsChange = true,
        },
        new("undrain", Scopes.Operate, "SERVER: publish the server in DNS again")
        {
            Path = name => $"servers/{Uri.EscapeDataString(name)}/undrain", NeedsName = true, IsChange = true,
        },
        new("restart", Scopes.Operate, "SERVER: restart the server's VPN service")
        {
            Path = name => $"servers/{Uri.EscapeDataString(name)}/service/restart", NeedsName = true, IsChange = true,
        },
        new("replace", Scopes.Operate, "SERVER: provision a replacement")
        {
            Path = name => $"machines?replaces={Uri.EscapeDataString(name)}",
            NeedsName = true,
            IsChange = true,
            Done = "A server was ordered. Send 'status' to see its progress.",
        },
        new("provision", Scopes.Operate, "provision one more server")
        {
            Path = _ => "machines", IsChange = true, Done = "A server was ordered. Send 'status' to see its progress.",
        },
        new("announce", Scopes.Operate, "TEXT: publish an announcement")
        {
            Path = text => $"announcements?text={Uri.EscapeDataString(text)}", NeedsName = true, IsChange = true, IsAtOnce = true,
        },
        new("mute", Scopes.Operate, "[SERVER]: mute alerts for two hours")
        {
            Path = name => string.Create(
                CultureInfo.InvariantCulture, $"alerts/mute?server={Uri.EscapeDataString(name)}&minutes={UsualMuteMinutes}"),
            IsChange = true,
        },
        new("unmute", Scopes.Operate, "[SERVER]: unmute alerts")
        {
            Path = name => $"alerts/mute?server={Uri.EscapeDataString(name)}&minutes=0", IsChange = true,
        },
    ];

    /// <summary>Answers a message; <c>null</c> to say nothing.</summary>
    public async Task<ChatAnswer?> AnswerAsync(IChat chat, ChatMessage message, CancellationToken cancellationToken)
    {
        // Strangers learn nothing, not even that somebody listens. The operator finds their number in the log.
        if (message.Scopes == Scopes.None)
        {
            LogStranger(message.Author, chat.Kind);
            return null;
        }

        if (floods.Look($"{chat.Kind} {message.Author}", SaysPerSecond, SaysAtOnce) is { IsWelcome: false } flood)
        {
            return flood.Stage == FloodStage.Refused
                ? new ChatAnswer("Rate limit exceeded. The command was ignored; send it again in a moment.")
                : null;
        }

        // "/drain@name_of_the_bot n3", as phones write it in groups, "Drain n3" and "/drain n3" are the same.
        string[] words = message.Text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
        string verb = words.Length == 0 ? "" : words[0].TrimStart('/').Split('@')[0].ToLowerInvariant();
        if (Commands.FirstOrDefault(known => known.Verb == verb) is not { } command)
        {
            return new ChatAnswer(Help(message.Scopes));
        }

        string? consent = command is { IsChange: true, IsAtOnce: false }
            && words.Skip(command.NeedsName ? 2 : 1).LastOrDefault() is { } last
            && last.StartsWith(ChatConfirmation.Prefix, StringComparison.Ordinal) ? last : null;
        string name = string.Join(' ', words.Skip(1).SkipLast(consent is null ? 0 : 1));
        return (message.Scopes & (command.Needs | Scopes.Admin)) == 0
            ? new ChatAnswer($"You do not have permission to use '{verb}'. Ask the fleet's operator for access.")
            : command.NeedsName && name.Length == 0 ? new ChatAnswer($"{verb} {command.Help}")
            : verb == "login" ? new ChatAnswer(await CreateLoginLinkAsync(chat, message, cancellationToken).ConfigureAwait(false))
            : command is { Path: null, Call: null } ? new ChatAnswer(Tell(verb))
            : await AskAsync(chat, message, command, name, consent, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ChatAnswer> AskAsync(IChat chat, ChatMessage message, ChatCommand command, string name, string? consent, CancellationToken cancellationToken)
    {
        try
        {
            FleetData fleet = state.View.Fleet;
            string path = command.Path?.Invoke(name) ?? $"{command.Verb} {name}";
            string author = $"{message.Author} ({chat.Kind})";
            string key = consent is null ? $"{chat.Kind} {message.Id}" : ChatConfirmation.KeyOf(consent, path);
            using var node = new OperatorClient(self.DataDirectory, author: author) { Key = key };
            if (!command.IsChange)
            {
                return new ChatAnswer(await (CallAsync(isPreview: false) ?? node.GetAsync(path, cancellationToken)).ConfigureAwait(false));
            }

            if (command.IsAtOnce)
            {
                string answer = await node.PostAsync(path, "", cancellationToken).ConfigureAwait(false);
                return new ChatAnswer(command.Heading?.Invoke(name, state.View.Fleet) + answer);
            }

            string asked = $"{command.Verb} {name}".TrimEnd();
            string preview = $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}dryRun=true";
            string selection = command.HasSelection ? await SelectAsync(preview, author, cancellationToken) : "";
            string subject = selection + (command.NamesUser ? UserIn(preview) : "") + command.Subject?.Invoke(name, fleet);
            if (consent is null)
            {
                string effect = await (CallAsync(isPreview: true) ?? node.PostAsync(preview, selection, cancellationToken));
                return new ChatAnswer(effect, $"{asked} {ChatConfirmation.Create(time.GetUtcNow(), message.Id, subject)}");
            }

            if (!ChatConfirmation.IsCurrent(consent, time.GetUtcNow()))
            {
                return new ChatAnswer($"This confirmation has expired. Send '{asked}' again.");
            }

            if (!ChatConfirmation.Covers(consent, subject))
            {
                return new ChatAnswer($"The matching users have changed, or this is already done. Send '{asked}' for a new preview.");
            }

            string done = await (CallAsync(isPreview: false) ?? node.PostAsync(path, selection, cancellationToken));
            return new ChatAnswer(command.Done.Length > 0 ? command.Done : done);

            Task<string>? CallAsync(bool isPreview) => command.Call?.Invoke(node, name, fleet, isPreview, cancellationToken);
        }
        catch (OperatorException refusal)
        {
            return new ChatAnswer(refusal.Message);
        }
    }

    private async Task<string> CreateLoginLinkAsync(IChat chat, ChatMessage message, CancellationToken cancellationToken)
    {
        const string Disabled = "The dashboard is not served over HTTPS. Run 'nexaloak dashboard enable' first.";
        if (!message.IsPrivate || state.View.Fleet.Access.Dashboard == Protos.DashboardMode.Off)
        {
            return message.IsPrivate ? Disabled : "Others could use the link here. Send 'login' to the Telegram bot in a private chat.";
        }

        try
        {
            using var node = new OperatorClient(self.DataDirectory, author: $"{message.Author} ({chat.Kind})");
            var request = new LoginLinkRequest(chat.Kind, ScopeWords.Of(message.Scopes));
            LoginLinkResponse link =
                await node.CallAsync(AccessOperations.CreateLoginLink, request, cancellationToken).ConfigureAwait(false);
            return link.Url is null ? Disabled : $"This link works once, within ten minutes:\n{link.Url}";
        }
        catch (OperatorException refusal)
        {
            return refusal.Message;
        }
    }

    private string UserIn(string path) =>
        QueryHelpers.ParseQuery(path.Split('?', 2)[1]).TryGetValue("name", out var name)
            ? $"user {UserLookup.Find(state.View.Fleet.Users, name.ToString())?.Number}"
            : "";

    private async Task<string> SelectAsync(string preview, string author, CancellationToken cancellationToken)
    {
        using var node = new OperatorClient(self.DataDirectory, author: author) { WantsJson = true };
        return JsonElement.Parse(await node.PostAsync(preview, "", cancellationToken)).GetProperty("selection").GetString()!;
    }

    private string Tell(string verb)
    {
        if (verb == "attention")
        {
            return ChatReports.Attention(state.View.Fleet, time.GetUtcNow().ToUnixTimeMilliseconds());
        }

        FleetSummary summary = reader.Summarize();
        if (verb == "servers")
        {
            return string.Join('\n', summary.Servers.Select(server => $"{server.Name} {ServerReview.Word(server.State)}{(server.Why.Length > 0 && server.State != ServerState.Healthy ? $": {server.Why}" : "")}"));
        }

        if (verb is "traffic" or "metrics")
        {
            (FleetTraffic traffic, long now) = (state.View.Fleet.Traffic, time.GetUtcNow().ToUnixTimeMilliseconds());
            return verb == "traffic" ? ChatReports.Traffic(traffic, now) : ChatReports.Metrics(reader.Read(), traffic, now);
        }

        return $"{summary.Verdict.Headline}\n{FleetLabel} {summary.Verdict.Doing}\nYou: {summary.Verdict.You}";
    }

    private static string Help(Scopes scopes)
    {
        var text = new StringBuilder("Commands:");
        foreach (ChatCommand command in Commands.Where(command => (scopes & (command.Needs | Scopes.Admin)) != 0))
        {
            text.Append('\n').Append(command.Verb).Append(": ").Append(command.Help);
        }

        return text.ToString();
    }

    [LoggerMessage(LogLevel.Information, "Ignored a message from {Author} on {Chat}: the sender is not listed in the alert config.")]
    private partial void LogStranger(string author, string chat);
}
