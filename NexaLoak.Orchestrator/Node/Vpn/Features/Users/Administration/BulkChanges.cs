using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Previews a change to many users, or applies it as one command.</summary>
internal static class BulkChanges
{
    private const int MaxNamesShown = 20;

    /// <summary>Applies the change. A dry run returns the selection with which the caller confirms it.</summary>
    public static async Task<BulkUsersResponse> RunAsync(BulkUsersRequest request, RequestContext context)
    {
        long now = context.NowUnixMs;
        ChangeUsers change = ToChange(request, now);
        if (request.Action == "renew")
        {
            return await BulkRenewal.RunAsync(request, context);
        }

        await context.Get<FleetRequests>().WaitForAgreementAsync(Command.KindOneofCase.ChangeUsers, context.Cancellation);
        if (ChangeMapping.VersionFor(change) is { } version)
        {
            await context.Get<FleetRequests>().WaitForVersionAsync(version, context.Cancellation);
        }

        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        if (change.Plan.Length > 0)
        {
            change.Plan = PlanMapping.Get(fleet, change.Plan).Name;
        }

        FleetUser[] matched = Select(request, fleet, context);
        FleetUser[] changed = Array.FindAll(matched, user => change.Removes || Purchases.Apply(fleet, user, change, now) != user);
        change.Selection = UserSelections.Of(changed);
        AccessImpact? impact = change is { Patch.HasGroups: true } or { Purchase: Purchase.Renewal, HasPlan: true } or { Repeats: true }
            ? context.Get<ImpactCheck>().Require(fleet, changed.Select(user => Purchases.Apply(fleet, user, change, now)), request.Force)
            : null;

        // Only these two actions are meant to lock users out.
        if (request.Action is not ("disable" or "delete") && LockoutBy(change, changed, fleet, now) is { } lockout)
        {
            impact = impact is { LocksOutEveryone: true } ? impact : lockout;
            if (request.Force is not true && !context.IsDryRun)
            {
                context.Warn($"This change locks out all {lockout.ActiveUsers} active users, and their present expiry dates are lost.");
            }
        }

        if (!context.IsDryRun)
        {
            await context.SendAsync(new Command { ChangeUsers = change });
        }

        return Describe(request, matched, changed, context) with
        {
            Action =
                change.AddMs < 0 ? "shorten"
                : change.Purchase is Purchase.Refund ? "refund"
                : request.Kind ?? request.Action,
            Impact = impact,
            Notice = request.Action is "delete" or "disable" ? UnmanagedAccess.WarnOf(fleet, changed) : null,
            DeviceWarnings = context.Get<DeviceLimitGaps>().For(request.MaxDevices, fleet),
        };
    }

    /// <summary>The response, without the impact.</summary>
    public static BulkUsersResponse Describe(BulkUsersRequest request, FleetUser[] matched, FleetUser[] changed, RequestContext context)
    {
        string[] names = [.. changed.Take(MaxNamesShown).Select(user => user.Name)];
        string? selection = context.IsDryRun ? SelectionToken.Write(UserSelections.Of(changed)) : null;
        return new BulkUsersResponse(request.Action, matched.Length, changed.Length, names, selection);
    }

    // A mistyped year would also overwrite each user's own date, which cannot be undone.
    private static AccessImpact? LockoutBy(ChangeUsers change, FleetUser[] changed, FleetData fleet, long nowUnixMs)
    {
        int lost = changed.Count(user => user.IsServed(nowUnixMs) && !UserChanges.Apply(user, change, nowUnixMs).IsServed(nowUnixMs));
        return lost > 1 && lost == fleet.Users.Users.Values.Count(user => user.IsServed(nowUnixMs))
            ? new AccessImpact(lost, lost, 0, 0, 0, 0, LocksOutEveryone: true, [ImpactText.PastExpiry])
            : null;
    }

    private static ChangeUsers ToChange(BulkUsersRequest request, long nowUnixMs)
    {
        Require(
            request.HoldSeconds != 0 && !request.Clears(nameof(request.HoldSeconds)),
            "To end the on-hold period of several users, set their expiry."
        );
        ChangeUsers edit = ChangeMapping.ForSettings(
            request.Action == "extend" ? request with { Plan = null } : request,
            isOnHold: false,
            nowUnixMs
        );

        // Equals cannot tell a setting that is cleared, such as a quota of 0, from one that is absent.
        bool hasSettings = edit.CalculateSize() > new ChangeUsers { Patch = new PatchUser() }.CalculateSize();
        Require(hasSettings || request.Action != "edit", "There is nothing to change. Give a setting, such as the quota.");
        Require(!hasSettings || request.Action == "edit", "Settings such as the quota need the action 'edit'.");
        Require(
            request is { Action: "extend" } or { Days: null, Bytes: null, By: null, Kind: null },
            "'days', 'bytes', 'by' and 'kind' need the action 'extend'."
        );
        Require(request is { Action: "renew" } or { GraceDays: null, Exposed: null }, "'graceDays' and 'exposed' need the action 'renew'.");
        return request.Action switch
        {
            "edit" or "renew" => edit,
            "extend" => ChangeMapping.ForExtension(request.Days, request.Bytes, request.By, request.Kind, request.Plan),
            "enable" or "disable" => new ChangeUsers { Patch = new PatchUser { IsOff = request.Action == "disable" } },
            "reset" => new ChangeUsers { Patch = new PatchUser { ResetsUsage = true } },
            "delete" => new ChangeUsers { Removes = true, ExpectedState = request.State ?? "" },
            _ => throw Unreadable(request.Action, "is not an action. Use extend, enable, disable, reset, edit, renew or delete."),
        };
    }

    /// <summary>The users who meet the request's names, filters and selection.</summary>
    public static FleetUser[] Select(BulkUsersRequest request, FleetData fleet, RequestContext context)
    {
        // An unset variable in a script must not widen the selection.
        Require(
            request.Group?.Trim() is not "" && request.Search?.Trim() is not "",
            "A filter is empty. Give it a value, or leave it out."
        );
        var conditions = new ListUsersRequest(request.State, request.Group, request.Search)
        {
            Online = request.Online,
            ExpiringDays = request.ExpiringDays,
            InactiveDays = request.InactiveDays,
            LowOnData = request.LowOnData,
        };
        UserFilter filter = UserQueries.Filter(conditions, fleet, context);
        Require(
            request is { Names: not null } or { All: true } or { Exposed: true } || !filter.IsEmpty,
            "Select the users: give names, a filter, or 'all'."
        );
        Require(request.Names is not { Count: > UserCommands.MostUsers }, $"Give at most {UserCommands.MostUsers} names.");
        Require(
            request.Names is not null || request.Selection is not null || context.IsDryRun,
            "A change by filter needs a preview. Send the request with ?dryRun=true, then again with the 'selection' of that response."
        );

        // A name that has been removed since the preview is no mistake.
        HashSet<ulong>? previewed = request.Selection is null ? null : [.. SelectionToken.Read(request.Selection).Numbers()];
        IEnumerable<FleetUser> users = request
            .Names?.Select(name => previewed is null ? UserLookup.Get(fleet.Users, name) : UserLookup.Find(fleet.Users, name))
            .OfType<FleetUser>()
            .DistinctBy(user => user.Number)
            ?? fleet.Users.Users.Values;
        return [.. users.Where(user => previewed?.Contains(user.Number) is not false && filter.Matches(user))];
    }
}
