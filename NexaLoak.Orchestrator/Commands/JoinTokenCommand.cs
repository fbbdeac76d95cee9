using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers join-token</c>: lets one more server join.</summary>
internal static class JoinTokenCommand
{
    private const int MostMinutes = 60;

    private static readonly Option<string?> Name = CheckedOption.Server("--name", "Accept only a server with this name.");

    private static readonly Option<string?> Address = new("--address")
    {
        Description = "Accept only a server with this IPv4 address.",
        HelpName = "IP",
    };

    private static readonly Option<int> Minutes = new("--minutes")
    {
        Description = $"Lifetime of the token in minutes, 1 to {MostMinutes}.",
        HelpName = "N",
        DefaultValueFactory = _ => MostMinutes,
    };

    private static readonly Option<bool> Entry = new("--entry")
    {
        Description = "Join the server as an entry server, which never receives a secret. See 'nexaloak servers entry'.",
    };

    public static Command Build()
    {
        Address.Validators.Add(static result => CheckedOption.Require(result, FleetRules.IsAddress, "is not an IPv4 address, such as 203.0.113.7."));
        Minutes.Validators.Add(static result => CheckedOption.Require(
            result, typed => int.TryParse(typed, out int minutes) && minutes is >= 1 and <= MostMinutes, $"is not a number from 1 to {MostMinutes}."));
        var command = new Command("join-token", "Create a single-use token to add a server with 'node join'.")
        {
            Name, Address, Minutes, Entry, LocalNode.Config, LocalNode.Json,
        };
        command.WithExamples("nexaloak servers join-token --name n4", "nexaloak servers join-token --name tehran --entry");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        var request = new JoinTokenRequest(arguments.GetValue(Name), arguments.GetValue(Address), arguments.GetValue(Minutes));
        if (arguments.GetValue(Entry))
        {
            // An earlier version's v1 route would ignore the field, and the server would receive the secrets.
            request = request with { Entry = true };
            return await LocalNode.AskAsync(arguments, async node =>
            {
                JoinTokenResponse created = await node.CallAsync(JoinOperations.CreateToken, request, cancellationToken);
                return node.WantsJson ? JsonSerializer.Serialize(created, JoinOperations.CreateToken.ResponseType!) : created.Token!;
            });
        }

        return await OperationCalls.PrintAsync(JoinOperations.CreateToken, request, arguments, cancellationToken);
    }
}
