using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Announcements;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak announcements</c>: messages to all users.</summary>
internal static class AnnouncementsCommand
{
    private static readonly Option<int> Hours = new("--hours")
    {
        Description = "Hours until the announcement expires.",
        HelpName = "N",
        DefaultValueFactory = _ => 24,
    };

    public static Command Build()
    {
        var text = new Argument<string[]>("TEXT") { Description = "One line of text.", Arity = ArgumentArity.OneOrMore };
        var number = new Argument<ulong>("N") { Description = "Its number in the list." };
        Command list = Verbs.Create("list", "List the current announcements.");
        list.SetAction(ListAsync);
        return new Command("announcements", "Add, list or remove messages to dashboards, chats and users' apps.")
        {
            Verbs
                .Create("add", "Send an announcement.", text, Hours, OperationCalls.DryRun)
                .Calls(() => AnnouncementOperations.Create, arguments => Read(arguments, text))
                .WithExamples("nexaloak announcements add 'Maintenance tonight at 02:00 UTC.' --hours 12"),
            list.WithExamples("nexaloak announcements list"),
            Verbs
                .Create("remove", "Withdraw an announcement.", number)
                .Calls(() => AnnouncementOperations.Withdraw, arguments => new WithdrawAnnouncementRequest(arguments.GetValue(number)))
                .WithExamples("nexaloak announcements remove 3"),
        }.WithExamples("nexaloak announcements list");
    }

    /// <summary>The earlier command for all three.</summary>
    public static Command BuildReleased()
    {
        var text = new Argument<string[]>("TEXT") { Arity = ArgumentArity.ZeroOrMore };
        var withdraw = new Option<ulong?>("--withdraw") { HelpName = "N" };
        Command command = Verbs.Create("announce", "Use 'nexaloak announcements add', 'list' or 'remove' instead.", text, Hours, withdraw);
        command.Hidden = true;
        command.Validators.Add(result =>
        {
            if (result.GetResult(withdraw) is not null && result.GetResult(text) is { Tokens.Count: > 0 })
            {
                result.AddError("Give either a text or --withdraw.");
            }
        });
        command.SetAction(RunAsync);
        return command;

        Task<int> RunAsync(ParseResult arguments, CancellationToken token) =>
            Read(arguments, text) is { Text.Length: > 0 } request
                ? OperationCalls.PrintAsync(AnnouncementOperations.Create, request, arguments, token)
            : arguments.GetValue(withdraw) is { } number
                ? OperationCalls.PrintAsync(AnnouncementOperations.Withdraw, new WithdrawAnnouncementRequest(number), arguments, token)
            : ListAsync(arguments, token);
    }

    private static CreateAnnouncementRequest Read(ParseResult arguments, Argument<string[]> text) =>
        new(string.Join(' ', arguments.GetValue(text) ?? []), arguments.GetValue(Hours));

    private static Task<int> ListAsync(ParseResult arguments, CancellationToken cancellationToken) =>
        OperationCalls.PrintAsync(AnnouncementOperations.List, new ListAnnouncementsRequest(), arguments, cancellationToken);
}
