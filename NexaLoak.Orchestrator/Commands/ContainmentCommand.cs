using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Containment;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak bans containment</c>: gives each user only a few addresses, and finds the users who leak them.</summary>
internal static class ContainmentCommand
{
    private const int ListedSuspects = 20;

    private static readonly Argument<string> Name = new("NAME") { Description = "The user." };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show what would happen, and change nothing." };
    private static readonly Option<int?> AddressesPerDay = new("--addresses-per-day")
    {
        Description = "Maximum new addresses in 24 hours. The default is 12.",
        HelpName = "N",
    };
    private static readonly Option<int?> UsersPerServer = new("--users-per-server")
    {
        Description = "A server's capacity; 0 for unlimited.",
        HelpName = "N",
    };
    private static readonly Option<bool?> AllowDomain = new("--allow-domain")
    {
        Description = "Accept that private servers show the fleet's domain.",
    };

    public static Command Build()
    {
        Command enable = Create(
            new("enable", "Switch it on, or change its settings.") { AddressesPerDay, UsersPerServer, AllowDomain, DryRun },
            "enable --dry-run",
            ContainmentOperations.Update,
            arguments =>
                new(true, arguments.GetValue(AddressesPerDay), arguments.GetValue(UsersPerServer), arguments.GetValue(AllowDomain)),
            ContainmentText.Enabled
        );
        Command disable = Create(
            new("disable", "Publish all servers again, and forget the evidence.") { DryRun },
            "disable",
            ContainmentOperations.Update,
            _ => new(Enabled: false),
            _ => ContainmentText.Disabled
        );
        Command suspects = Create(
            new("suspects", "List suspects with the evidence."),
            "suspects",
            ContainmentOperations.ListSuspects,
            _ => new PageRequest(Limit: ListedSuspects),
            ContainmentText.Suspects
        );
        return Create(
            new("containment", "Give each user only a few addresses, and find who leaks them.")
            {
                enable,
                disable,
                suspects,
                Rule("trust", "Never suspect a user."),
                Rule("release", "End a user's quarantine or trust, and discard the evidence."),
                Rule("quarantine", "Move a user to the quarantine server, which may be banned."),
            },
            "",
            ContainmentOperations.Get,
            _ => new EmptyRequest(),
            ContainmentText.Summary
        );
    }

    private static Command Rule(string action, string description) =>
        Create(
            new(action, description) { Name },
            $"{action} alice",
            ContainmentOperations.UpdateSuspect,
            arguments => new(arguments.GetRequiredValue(Name), action),
            ContainmentText.Suspect
        );

    private static Command Create<TRequest, TResponse>(
        Command command,
        string example,
        ApiOperation<TRequest, TResponse> operation,
        Func<ParseResult, TRequest> request,
        Func<TResponse, string> describe
    )
        where TRequest : class
        where TResponse : class
    {
        command.Add(LocalNode.Config);
        command.Add(LocalNode.Json);
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => CallAsync(node, arguments, cancellation)));
        return command.WithExamples($"nexaloak bans containment {example}".TrimEnd());

        async Task<string> CallAsync(OperatorClient node, ParseResult arguments, CancellationToken cancellation)
        {
            bool isDryRun = command.Options.Contains(DryRun) && arguments.GetValue(DryRun);
            TResponse response = await node.CallAsync(operation, request(arguments), cancellation, isDryRun);
            return node.WantsJson
                ? JsonSerializer.Serialize(response, OperationMessages.ForClient(operation.ResponseType!))
                : (isDryRun ? "Dry run: nothing has changed. The result would be:\n" : "") + describe(response);
        }
    }
}
