using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Adds, changes and removes plans. Accounts keep what they have bought.</summary>
internal static class PlanCommands
{
    /// <summary>The fleet version that has plans, terms and the history of purchases.</summary>
    public const int Version = 7;

    /// <summary>The most plans of a fleet.</summary>
    public const int MaxPlans = 100;

    /// <summary>Whether all servers know that version.</summary>
    public static bool AreEnabled(FleetData fleet) => FleetVersion.IsActive(fleet, Version);

    /// <summary>The error for a name that no plan has.</summary>
    public static Message NoPlan(string name) =>
        Message.Of("no_plan", $"There is no plan {FleetRules.ToText(name):name}. 'nexaloak users plans list' lists all.");

    /// <summary>Applies the command.</summary>
    public static Transition Save(FleetData fleet, SavePlan save)
    {
        PlanRecord patch = save.Plan ?? new PlanRecord();
        Plan? known = fleet.FindPlan(patch.Name);
        if (save.IsNew && known is not null)
        {
            return Transition.AlreadyExists(
                fleet,
                Message.Of("plan_exists", $"The plan {known.Name:name} already exists. Change it, or choose a different name.")
            );
        }

        if (!save.IsNew && known is null)
        {
            return Transition.NotFound(fleet, NoPlan(patch.Name));
        }

        Plan plan = (known ?? new Plan(patch.Name)).With(patch);
        return !IsValid(plan) ? Transition.Invalid(fleet, "The plan's name or one of its limits is malformed or out of range.")
            : plan is { IsOnHold: true, TermMs: 0 }
                ? Transition.Invalid(
                    fleet,
                    Message.Of("plan_needs_duration", $"A plan that starts with the first use needs a duration, such as 30d.")
                )
            : known is null && fleet.Plans.Count >= MaxPlans
                ? Transition.Refused(fleet, $"A fleet has at most {MaxPlans} plans. Remove one first.")
            : Transition.Accepted(fleet with { Plans = fleet.Plans.SetItem(UserNames.Fold(plan.Name), plan) });
    }

    /// <summary>Applies the command.</summary>
    public static Transition Remove(FleetData fleet, RemovePlan remove) =>
        fleet.FindPlan(remove.Name) is { } plan
            ? Transition.Accepted(fleet with { Plans = fleet.Plans.Remove(UserNames.Fold(plan.Name)) })
            : Transition.NotFound(fleet, NoPlan(remove.Name));

    private static bool IsValid(Plan plan) =>
        UserCommands.IsName(plan.Name)
        && UserNames.Fold(plan.Name).Length > 0
        && UserCommands.AreGroups(plan.Groups)
        && plan is { TermMs: >= 0 and <= UserCommands.LongestHoldMs, QuotaBytes: <= long.MaxValue }
        && plan
            is { ResetDayOfMonth: 0, ResetDays: <= UserCommands.MostResetDays }
                or { ResetDayOfMonth: <= ResetSchedule.LastDay, ResetDays: 0 };
}
