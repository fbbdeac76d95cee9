using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users plans</c>: what a sale or a renewal gives an account.</summary>
internal static class PlansCommand
{
    private static readonly Argument<string> Name = new("PLAN") { Description = "The plan's name." };

    private static readonly Option<string?> Duration = new Option<string?>("--duration")
    {
        Description = "The time that a sale or a renewal adds, such as 30d or 1y, or never for accounts that do not expire.",
        HelpName = "TIME",
    }.Checked(typed => TypedText.IsNone(typed) || TypedDuration.Read(typed) is not null, TypedDuration.Problem);

    private static readonly Option<string?> Quota = new Option<string?>("--quota")
    {
        Description = "Traffic quota per period, such as 50GB; 0 for unlimited.",
        HelpName = "AMOUNT",
    }.Checked(typed => ByteSize.Read(typed) is not null, ByteSize.Problem);

    private static readonly Option<bool?> OnHold = new("--on-hold")
    {
        Description = "Start the time of a new or expired account with its first real use. '--on-hold false' ends that.",
    };

    public static Command Build()
    {
        Symbol[] settings = [Name, Duration, Quota, UserOptions.Reset, UserOptions.Devices, UserOptions.Groups, OnHold];
        Command list = Verbs
            .Create("list", "List the plans.")
            .Calls(() => PlanOperations.List, _ => new PageRequest(PlanCommands.MaxPlans), page => AccountText.Describe(page.Items))
            .WithExamples("nexaloak users plans list");
        Command add = Verbs
            .Create("add", "Add a plan. A limit that you leave out is unlimited.", settings)
            .Calls(() => PlanOperations.Create, Read, AccountText.Describe)
            .WithExamples("nexaloak users plans add monthly --duration 30d --quota 50GB --devices 2");
        Command edit = Verbs
            .Create("edit", "Change a plan for later sales and renewals.", settings)
            .Calls(() => PlanOperations.Update, Read, AccountText.Describe)
            .WithExamples("nexaloak users plans edit monthly --quota 60GB");
        Command remove = Verbs
            .Create("remove", "Remove a plan. Its accounts keep their limits and their term.", Name)
            .Calls(
                () => PlanOperations.Delete,
                arguments => new NameRequest(arguments.GetRequiredValue(Name)),
                plan => $"The plan {plan.Name} was removed. Its accounts keep their limits and their term."
            )
            .WithExamples("nexaloak users plans remove monthly");
        return new Command("plans", "List, add, change or remove the plans that accounts are sold on.")
            .With(list, add, edit, remove)
            .WithExamples("nexaloak users plans list");
    }

    private static PlanRequest Read(ParseResult arguments) =>
        new(arguments.GetRequiredValue(Name))
        {
            DurationText = arguments.GetValue(Duration),
            QuotaText = arguments.GetValue(Quota),
            ResetText = arguments.GetValue(UserOptions.Reset),
            MaxDevices = (uint?)arguments.GetValue(UserOptions.Devices),
            Groups = UserOptions.ReadGroups(arguments),
            OnHold = arguments.GetValue(OnHold),
        };
}
