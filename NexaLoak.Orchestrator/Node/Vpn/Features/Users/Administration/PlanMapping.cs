using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Converts between the API's plan records and the replicated state: pure functions.</summary>
internal static class PlanMapping
{
    /// <summary>The plan with any spelling of this name.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public static Plan Get(FleetData fleet, string name) =>
        fleet.FindPlan(name) ?? throw OperatorException.NotFound(PlanCommands.NoPlan(name));

    /// <summary>Orders plans by their time, and then by their data. Unlimited sorts last.</summary>
    public static string SortKey(Plan plan) => $"{(ulong)plan.TermMs - 1:x16}{plan.QuotaBytes - 1:x16}{plan.Name}";

    /// <summary>A term in days; <c>null</c> for none.</summary>
    public static double? Days(long termMs) => termMs == 0 ? null : (double)termMs / TimeSpan.MillisecondsPerDay;

    /// <summary>The plan as the API shows it.</summary>
    public static PlanResponse ToResponse(Plan plan) =>
        new(
            plan.Name,
            Days(plan.TermMs),
            plan.QuotaBytes == 0 ? null : plan.QuotaBytes,
            plan.ResetDays == 0 ? null : plan.ResetDays,
            plan.ResetDayOfMonth == 0 ? null : plan.ResetDayOfMonth,
            plan.Devices == 0 ? null : plan.Devices,
            plan.Groups.Split(',', StringSplitOptions.RemoveEmptyEntries),
            plan.IsOnHold
        );

    /// <summary>The name for a new plan.</summary>
    public static string ReadName(string typed)
    {
        string name = UserNames.Clean(typed).Trim();
        Require(
            UserCommands.IsName(name) && UserNames.Fold(name).Length > 0 && name is not ("." or ".."),
            Message.Of(
                "invalid_plan_name",
                $"'{FleetRules.ToText(name):name}' is not a valid plan name. Use 1 to {UserCommands.NameLength:max} characters on one line."
            )
        );
        return name;
    }

    /// <summary>The fields that the request sets or clears.</summary>
    /// <exception cref="OperatorException">A value is unreadable or out of range.</exception>
    public static PlanRecord ToPatch(PlanRequest request)
    {
        var settings = new UserRequest(request.Name)
        {
            QuotaBytes = request.QuotaBytes,
            QuotaText = request.QuotaText,
            ResetDays = request.ResetDays,
            ResetDayOfMonth = request.ResetDayOfMonth,
            ResetText = request.ResetText,
            MaxDevices = request.MaxDevices,
            Groups = request.Groups,
            NullFields = request.NullFields,
        };
        ChangeUsers limits = ChangeMapping.ForSettings(settings, isOnHold: false, nowUnixMs: 0);
        Require(limits.AddBytes == 0, "Give the plan's whole quota, such as 50GB, without a plus sign.");
        var patch = new PlanRecord { Name = request.Name };
        ReadTerm(request).IfGiven(value => patch.TermMs = value);
        (request.Clears(nameof(request.OnHold)) ? false : request.OnHold).IfGiven(value => patch.IsOnHold = value);
        Copy(limits.Patch.HasQuotaBytes, () => patch.QuotaBytes = limits.Patch.QuotaBytes);
        Copy(limits.Patch.HasResetDays, () => patch.ResetDays = limits.Patch.ResetDays);
        Copy(limits.HasResetDayOfMonth, () => patch.ResetDayOfMonth = limits.ResetDayOfMonth);
        Copy(limits.Patch.HasDevices, () => patch.Devices = limits.Patch.Devices);
        Copy(limits.Patch.HasGroups, () => patch.Groups = limits.Patch.Groups);
        return patch;

        static void Copy(bool isGiven, Action copy)
        {
            if (isGiven)
            {
                copy();
            }
        }
    }

    private static long? ReadTerm(PlanRequest request)
    {
        if (request.DurationText is not { } typed)
        {
            return request.Clears(nameof(request.Days)) ? 0 : DaysToMs(request.Days, "days");
        }

        Require(request.Days is null, "Give either 'durationText' or 'days'.");
        return TypedText.IsNone(typed)
            ? 0
            : (long)(TypedDuration.Read(typed) ?? throw Unreadable(typed, ChangeMapping.NotDuration)).TotalMilliseconds;
    }
}
