using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users bulk</c>: previews a change to many users, and applies it to those users.</summary>
internal static class BulkUsersCommand
{
    private const int NotConfirmed = 2;

    private static readonly Argument<string[]> Names = new("USER")
    {
        Description = "The users. Without names, give a filter or --all.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<bool> All = new("--all") { Description = "Select all users." };
    private static readonly Option<bool> Exposed = new("--exposed") { Description = "Select the users whom a compromised server exposed." };
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only show who would be changed." };

    private static readonly Option<string?> By = new Option<string?>("--by")
    {
        Description = "Time, data or both: 30d, 10GB or '30d 10GB'. -3d takes time back.",
        HelpName = "AMOUNT",
    }.Checked(typed => TypedExtension.Read(typed) is not null, TypedExtension.Problem);

    private static Option[] EditOptions => [.. UserOptions.All, ImpactOptions.Force];

    public static Command Build() =>
        new Command("bulk", "Change or remove many users at once, after a preview.")
        {
            Build(
                "extend",
                "Renew or top up the selected users, or add time or data.",
                "--state active --by 3d",
                [By, .. ExtendUserCommand.Kinds, ImpactOptions.Force]
            ),
            Build("edit", "Change the limits, groups or note of the selected users.", "--group premium --quota 200GB", EditOptions),
            Build("enable", "Enable the selected users.", "alice bob"),
            Build("disable", "Disable the selected users.", "--inactive 90d"),
            Build("reset", "Reset the used traffic of the selected users.", "--all"),
            Build(
                "rotate-links",
                "Replace the links of the selected users.",
                "--exposed --grace-days 7 --dry-run",
                UsersCommand.Days,
                Exposed
            ),
            Build("remove", "Remove the selected users.", "--state expired --dry-run"),
        }.WithExamples("nexaloak users bulk extend --state active --by 3d");

    private static Command Build(string verb, string description, string example, params Option[] options)
    {
        var command = new Command(verb, description) { Names };
        Array.ForEach(
            [.. options, .. FilterOptions.All, All, DryRun, Confirmation.Yes, LocalNode.Config, LocalNode.Json],
            command.Options.Add
        );
        command.Validators.Add(UserOptions.CheckHold);
        if (options.Contains(By))
        {
            command.Validators.Add(result => ExtendUserCommand.CheckKind(result, hasAmount: result.GetResult(By) is not null));
        }

        command.Validators.Add(result =>
        {
            bool hasFilter = FilterOptions.All.Append(All).Append(Exposed).Any(option => result.GetResult(option) is { Implicit: false });
            if (!hasFilter && result.GetResult(Names) is not { Tokens.Count: > 0 })
            {
                result.AddError("No users are selected. Give names, a filter such as --state expired, or --all.");
            }
        });
        string action = verb switch
        {
            "remove" => "delete",
            "rotate-links" => "renew",
            _ => verb,
        };
        command.SetAction((arguments, cancellation) => RunAsync(action, arguments, cancellation));
        return command.WithExamples($"nexaloak users bulk {verb} {example}");
    }

    private static BulkUsersRequest Read(string action, ParseResult arguments)
    {
        ListUsersRequest filter = FilterOptions.Read(arguments);
        var request = new BulkUsersRequest(action)
        {
            Names = arguments.GetValue(Names) is { Length: > 0 } names ? names : null,
            All = arguments.GetValue(All) ? true : null,
            State = filter.State,
            Group = filter.Group,
            Search = filter.Search,
            Online = filter.Online,
            ExpiringDays = filter.ExpiringDays,
            InactiveDays = filter.InactiveDays,
            LowOnData = filter.LowOnData,
            By = arguments.GetValue(By),
            Plan = arguments.GetValue(ExtendUserCommand.Plan),
            Kind = ExtendUserCommand.ReadKind(arguments),
            GraceDays = action == "renew" ? UsersCommand.ReadDays(arguments.GetRequiredValue(UsersCommand.Days)) : null,
            Exposed = arguments.GetValue(Exposed) ? true : null,
            Force = ImpactOptions.IsForced(arguments),
        };
        return UserOptions.AddTo(request, arguments);
    }

    private static async Task<int> RunAsync(string action, ParseResult arguments, CancellationToken cancellationToken)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        BulkUsersRequest request = Read(action, arguments);
        BulkUsersResponse preview = await node.CallAsync(UserOperations.Bulk, request, cancellationToken, isDryRun: true);
        await UserOptions.ExplainExpiryAsync(arguments, Confirmation.WarnOnly);
        if (arguments.GetValue(DryRun) || preview.Changed == 0)
        {
            Print(preview);
            return 0;
        }

        if (preview.Impact is { } impact && ImpactText.NeedsForce(impact) && request.Force is null)
        {
            throw new OperatorException(ImpactText.Refusal(impact));
        }

        if (Confirmation.ShouldAsk(arguments))
        {
            await Confirmation.AskAsync($"{UserAdministrationText.Bulk(preview)}\nContinue?", cancellationToken);
        }
        else if (!arguments.GetValue(Confirmation.Yes))
        {
            Print(preview);
            arguments.InvocationConfiguration.Error.WriteLine("nexaloak: Nothing was changed. To apply this, add --yes.");
            return NotConfirmed;
        }

        Print(await node.CallAsync(UserOperations.Bulk, request with { Selection = preview.Selection }, cancellationToken));
        return 0;

        void Print(BulkUsersResponse result) =>
            arguments.InvocationConfiguration.Output.WriteLine(
                node.WantsJson
                    ? JsonSerializer.Serialize(result, OperationMessages.ForClient(UserOperations.Bulk.ResponseType!))
                    : UserAdministrationText.Bulk(result)
            );
    }
}
