using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Commands.Users;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak users</c>: who may use the VPN services.</summary>
internal static class UsersCommand
{
    private static readonly Argument<string> Name = NameArguments.User;
    private static readonly Option<bool> Qr = new("--qr") { Description = "Also show the links as QR codes, except with --json." };
    private static readonly Option<bool> Off = new("--disable", "--off") { Hidden = true };
    private static readonly Option<bool> On = new("--enable", "--on") { Hidden = true };

    /// <summary>The grace period of a renewal.</summary>
    public static readonly Option<string> Days = new Option<string>("--grace-days", "--days")
    {
        Description = "Days for which the old links work and the old subscription returns the new ones. Use 0 for a leaked link.",
        HelpName = "N",
        DefaultValueFactory = _ => "3",
    }.Checked(
        typed => ReadDays(typed) is not null,
        $"is not valid. The grace period must be 0 to {UserService.MaxGraceDays} whole days, such as 3, 3d or 2w."
    );

    public static Command Build()
    {
        var show = new Command("show", "Show a user, with the subscription URL and connection links.")
        {
            Name,
            Qr,
            LocalNode.Config,
            LocalNode.Json,
        };
        show.WithExamples("nexaloak users show alice --qr");
        show.SetAction((arguments, cancellation) => AskAsync(arguments, async node => node.WantsJson
            ? new UserOutput(await node.GetAsync(Route("one", arguments), cancellation), [], [])
            : await UserOutput.ShowAsync(node, arguments.GetRequiredValue(Name), cancellation)));
        Command add = Post("add", "Add a user, and print the subscription URL and connection links.", [.. UserOptions.All, Qr]);
        add.WithExamples("nexaloak users add alice --qr", "nexaloak users add bob --quota 50GB --reset 30d --expires 90d");
        Command edit = Post(
            "edit",
            "Change a user's expiry, quota, device limit, groups or note.",
            [.. UserOptions.All, Off, On]
        ).WithImpactOptions();
        edit.WithExamples("nexaloak users edit alice --quota 100GB");
        add.Validators.Add(UserOptions.CheckHold);
        edit.Validators.Add(UserOptions.CheckHold);
        edit.Validators.Add(result =>
        {
            if (result.GetValue(Off) && result.GetValue(On))
            {
                result.AddError("--disable (--off) and --enable (--on) contradict each other");
            }
        });
        Command renew = Post(
            "rotate-links", "Replace a user's links. For a leaked link, add --grace-days 0.", Days, Qr, ImpactOptions.DryRun, Confirmation.Yes);
        renew.WithExamples("nexaloak users rotate-links alice --grace-days 0");
        return new Command("users", "Add, list, show, edit, extend, disable or remove VPN users.")
        {
            add,
            ListUsersCommand.Build(),
            show,
            BuildUsage(),
            edit,
            Post("disable", "Disconnect a user, and keep the account.").WithExamples("nexaloak users disable alice"),
            Post("enable", "Let a disabled user connect again.").WithExamples("nexaloak users enable alice"),
            RenameUserCommand.Build(Name),
            ExtendUserCommand.Build(Name),
            PurchasesCommand.BuildList(Name),
            PurchasesCommand.BuildUndo(Name),
            PlansCommand.Build(),
            DevicesCommand.Build(Name),
            BulkUsersCommand.Build(),
            renew,
            Post("reset", "Reset a user's used traffic, and end any top-up.", Confirmation.Yes).WithExamples("nexaloak users reset alice"),
            UsersImportCommand.Create(),
            UsersExportCommand.Create(),
            Post("remove", "Remove a user, and close the user's open connections.", ImpactOptions.DryRun, Confirmation.Yes)
                .WithExamples("nexaloak users remove alice"),
        }.WithExamples("nexaloak users add alice --qr", "nexaloak users edit alice --quota 100GB");
    }

    private static Command BuildUsage()
    {
        var usage = new Command("usage", "Show a user's traffic by day, and when the user was last seen.")
        {
            Name,
            LocalNode.Config,
            LocalNode.Json,
        };
        usage.SetAction(
            (arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.GetAsync(Route("usage", arguments), cancellation)));
        return usage.WithExamples("nexaloak users usage alice");
    }

    private static Command Post(string name, string description, params Option[] options)
    {
        string verb = name switch { "enable" or "disable" => "edit", "rotate-links" => "renew", _ => name };
        var command = new Command(name, description) { Name };
        foreach (Option option in options)
        {
            command.Add(option);
        }

        command.Add(LocalNode.Config);
        command.Add(LocalNode.Json);
        command.SetAction((arguments, cancellation) => AskAsync(arguments, async node =>
        {
            bool? off = name == "disable" || arguments.GetValue(Off) ? true : name == "enable" || arguments.GetValue(On) ? false : null;
            int? days = options.Contains(Days) ? ReadDays(arguments.GetRequiredValue(Days)) : null;
            if (arguments.GetValue(ImpactOptions.DryRun))
            {
                // A node without v2 would ignore the flag, and refuses this.
                await node.CallAsync(UserOperations.List, new ListUsersRequest(Limit: 1), cancellation);
            }

            if (arguments.GetValue(UserOptions.Plan) is not null)
            {
                // A node without plans would ignore the option and add an unlimited user. It refuses this.
                await node.CallAsync(PlanOperations.List, new PageRequest(Limit: 1), cancellation);
            }

            await ConfirmAsync(verb, days, arguments, node, cancellation);
            string route = Route(
                verb, arguments, [.. UserOptions.ToParameters(arguments), ("off", off), ("days", days), .. ImpactOptions.ToParameters(arguments)]);
            return options.Contains(Qr) && !node.WantsJson && !arguments.GetValue(ImpactOptions.DryRun)
                ? UserOutput.FromJson(await node.PostForJsonAsync(route, cancellation), isNewUser: verb == "add")
                : new UserOutput(await node.PostAsync(route, "", cancellation), [], []);
        }));
        return command;
    }

    /// <summary>The value of <see cref="Days"/>; <c>null</c> if it is invalid.</summary>
    public static int? ReadDays(string typed) =>
        (TypedText.ReadQuantity(typed) is (0, "" or "d" or "days") ? 0 : TypedDuration.ReadDays(typed)) is <= UserService.MaxGraceDays and { } days
        && double.IsInteger(days)
            ? (int)days
            : null;

    private static async Task ConfirmAsync(string verb, int? days, ParseResult arguments, OperatorClient node, CancellationToken cancellation)
    {
        if (verb == "add" || node.WantsJson || !Confirmation.ShouldAsk(arguments))
        {
            return;
        }

        string name = arguments.GetRequiredValue(Name);
        string? question = verb == "edit" ? null : $"{(await UserOutput.ShowAsync(node, name, cancellation)).Text.Split('\n')[0]}\n{Question(verb)}";
        await ImpactOptions.ConfirmAsync(arguments, PreviewAsync, cancellation, question);

        async Task<AccessImpact?> PreviewAsync() =>
            days is not null
                ? (await node.CallAsync(UserOperations.Renew, new RenewUserRequest(name, days.Value), cancellation, isDryRun: true)).Impact
            : UserOptions.ReadGroups(arguments) is { } groups
                ? (await node.CallAsync(UserOperations.Update, new UserRequest(name, Groups: groups), cancellation, isDryRun: true)).Impact
            : null;
    }

    private static string Question(string verb) =>
        verb switch
        {
            "renew" => "This adds no time: 'nexaloak users extend --renew' does that. Replace this user's links?",
            "reset" => "This also ends any top-up and carried data. Reset this user's traffic to zero?",
            _ => "Remove this user?",
        };

    private static string Route(string verb, ParseResult arguments, params IEnumerable<(string Name, object? Value)> parameters) =>
        V1Url.Of($"users/{verb}", parameters.Prepend(("name", arguments.GetRequiredValue(Name))));

    private static async Task<int> AskAsync(ParseResult arguments, Func<OperatorClient, Task<UserOutput>> ask)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        await UserOptions.ExplainExpiryAsync(arguments, Confirmation.ForWarnings(arguments));
        UserOutput answer = await ask(node);
        (TextWriter output, TextWriter errors) = (arguments.InvocationConfiguration.Output, arguments.InvocationConfiguration.Error);
        await output.WriteLineAsync(answer.Text);
        foreach (string link in arguments.GetValue(Qr) ? answer.Links : [])
        {
            await output.WriteLineAsync(QrPicture.Draw(link));
        }

        foreach (string warning in answer.Warnings)
        {
            await errors.WriteLineAsync(warning);
        }

        if (arguments.CommandResult.Command.Options.Contains(Days) && ReadDays(arguments.GetRequiredValue(Days)) > 0
            && !arguments.GetValue(ImpactOptions.DryRun))
        {
            await errors.WriteLineAsync(
                "The replaced links still work, and their subscription returns the new ones. For a leak, repeat with --grace-days 0.");
        }

        return 0;
    }
}
