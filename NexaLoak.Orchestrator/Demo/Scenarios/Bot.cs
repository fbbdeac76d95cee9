using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Alerts;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>
/// An operator drains a server and brings it back, by Telegram and by Discord, and each time the leader dies while he confirms: the next one carries it out, once, and answers.
/// </summary>
internal sealed class Bot : IScenario
{
    private const int Rounds = 2;

    // What the fleet tells by itself begins with its domain.
    private const string AlertPrefix = "vpn.example.com: ";
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public string Name => "bot";

    /// <inheritdoc/>
    public async Task RunAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        await using ChatEmulator chats = await ChatEmulator.StartAsync(cancellationToken);
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        string document = Path.Combine(leader.DataDirectory, "alerts.json");
        await File.WriteAllTextAsync(document, chats.Document, cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "alerts", "set", document, "--config", leader.Configuration);

        chats.Write("/drain n1", author: 1);
        chats.Write("/status");
        await ExpectAsync(context, chats, 0, "telegram", ChatDesk.FleetLabel, cancellationToken);
        for (int round = 0; round < Rounds; round++)
        {
            DemoServer server = context.Fleet.Alive.First(other => other != context.Fleet.Leader && !other.IsNewcomer);
            server.IsLeaving = true;
            await SayAsync(context, chats, "telegram", $"drain {server.Name}", cancellationToken);
            await context.ExpectAsync(() =>
                !context.Fleet.Board.Dns.Contains(server.Address), Deadline, $"{server.Name} is still in DNS", cancellationToken);
            await SayAsync(context, chats, "discord", $"undrain {server.Name}", cancellationToken);
            await context.ReturnAsync(server, Deadline, cancellationToken);
            server.IsLeaving = false;
        }

        await RequireOnceAsync(context, cancellationToken);
        await context.HealthyAsync(Deadline, cancellationToken);
    }

    // Asks for something, and confirms it while the leader dies.
    private static async Task SayAsync(ScenarioContext context, ChatEmulator chats, string chat, string wish, CancellationToken cancellationToken)
    {
        int before = chats.Replies.Count;
        Action<string> say = chat == "telegram" ? text => chats.Write(text) : text => chats.WriteToChannel($"!{text}");
        say(wish);
        ChatReply question = await ExpectAsync(context, chats, before, chat, wish.Split(' ')[1], cancellationToken, isQuestion: true);
        context.Fleet.Report(new NoteEvent($"{chat}: {wish} → {question.Text.Split('\n')[0]}"));

        DemoServer leader = await context.LeaderAsync(cancellationToken);
        before = chats.Replies.Count;
        if (chat == "telegram")
        {
            chats.Press(question.Confirm!);
        }
        else
        {
            chats.WriteToChannel(question.Confirm!);
        }

        await context.KillAsync(leader);
        ChatReply done = await ExpectAsync(context, chats, before, chat, wish.Split(' ')[1], cancellationToken);
        context.Fleet.Report(new NoteEvent($"{chat}: {leader.Name} was killed at that moment; {context.Fleet.Leader?.Name ?? "the next leader"} answers: {done.Text.Split('\n')[0]}"));
        await context.Fleet.RestartAsync([leader]);
        await context.ExpectAsync(
            () => context.Fleet.Board.Nodes.Count == context.Fleet.Servers.Count && context.Fleet.Leader is { IsAlive: true }, Deadline, $"{leader.Name} does not come back", cancellationToken);
    }

    private static async Task<ChatReply> ExpectAsync(ScenarioContext context, ChatEmulator chats, int before, string chat, string text, CancellationToken cancellationToken, bool isQuestion = false)
    {
        ChatReply? found = null;
        await context.ExpectAsync(
            () => (found = chats.Replies.Skip(before).FirstOrDefault(reply =>
                reply.Chat == chat && reply.Confirm is not null == isQuestion && reply.Text.Contains(text, StringComparison.Ordinal) && !reply.Text.StartsWith(AlertPrefix, StringComparison.Ordinal))) is not null,
            Deadline, $"no node answers at {chat} with '{text}'", cancellationToken);
        return found!;
    }

    private static async Task RequireOnceAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        string audit = await ScenarioContext.CommandAsync(cancellationToken, "audit", "--json", "--config", leader.Configuration);
        string[] changes = [.. JsonElement.Parse(audit).EnumerateArray().Where(change => change.GetProperty("author").GetString()!.StartsWith("operator (", StringComparison.Ordinal)).Select(change => change.GetProperty("action").GetString()!)];
        if (changes.Length != Rounds * 2)
        {
            throw new DemoException($"Of {Rounds * 2} commands {changes.Length} were carried out: {string.Join("; ", changes)}.");
        }

        context.Fleet.Report(new NoteEvent($"each command was carried out once: {string.Join(", ", changes)}"));
    }
}
