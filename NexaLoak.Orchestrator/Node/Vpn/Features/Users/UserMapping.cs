using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Converts between the API's user records and the replicated state: pure functions.</summary>
internal static class UserMapping
{
    /// <summary>The user without links.</summary>
    public static UserResponse ToResponse(FleetUser user, FleetData fleet, long nowUnixMs)
    {
        var balance = Balance.Of(user, fleet.Traffic, nowUnixMs);
        UserTraffic traffic = fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);
        return new UserResponse(
            user.Name,
            user.Id,
            UserStates.Of(user, nowUnixMs),
            Enabled: !user.IsOff,
            Timestamp.Of(user.AddedUnixMs),
            Timestamp.OrNull(user.ExpiresUnixMs),
            HoldSeconds: user.HoldMs == 0 ? null : (double)user.HoldMs / TimeSpan.MillisecondsPerSecond,
            user.Groups.Split(',', StringSplitOptions.RemoveEmptyEntries),
            MaxDevices: user.Devices == 0 ? null : user.Devices,
            ConnectedDevices: user.Devices == 0 ? null : fleet.Devices.CountOf(user.Number),
            balance.UploadBytes,
            balance.DownloadBytes,
            QuotaBytes: user.QuotaBytes == 0 ? null : user.QuotaBytes,
            ResetDays: user.ResetDays == 0 ? null : user.ResetDays,
            ResetsAt: Timestamp.OrNull(Quota.NextReset(user, nowUnixMs)),
            LastSeenAt: Timestamp.OrNull(traffic.SeenUnixMs),
            user.Note
        )
        {
            TopUpBytes = balance.ExtraBytes,
            Balance = balance.ToResponse(),
            Plan = user.Plan.NullIfEmpty(),
            TermDays = PlanMapping.Days(user.TermMs),
            CanRenew = Purchases.CanRepeat(fleet, user),
            RenewalDays = PlanMapping.Days(fleet.FindPlan(user.Plan)?.TermMs ?? user.TermMs),
            Online = traffic.IsOnline(nowUnixMs),
            RefusedDevices = fleet.Devices.CountRefused(user.Number),
            LastFetchAt = Timestamp.OrNull(traffic.FetchedUnixMs),
            LastFetchApp = traffic.App.NullIfEmpty(),
            ResetDayOfMonth = user.ResetDayOfMonth == 0 ? null : user.ResetDayOfMonth,
        }.WithProtocolCredentials(user);
    }

    /// <summary>The user's purchases, the latest first.</summary>
    public static PurchaseResponse[] PurchasesOf(FleetUser user) =>
        [.. Enumerable.Reverse(user.History.Entries).Select((entry, index) => entry.ToResponse(isLatest: index == 0))];

    /// <summary>The response with the separate credentials of a user, or with none.</summary>
    public static UserResponse WithProtocolCredentials(this UserResponse response, FleetUser? user) =>
        response with
        {
            VmessId = user?.Credentials["vmess"].NullIfEmpty(),
            TrojanPassword = user?.Credentials["trojan"].NullIfEmpty(),
            ShadowsocksPassword = user?.Credentials["shadowsocks"].NullIfEmpty(),
            Credentials = user?.Credentials.All.ToDictionary() is { Count: > 0 } all ? all : null,
        };

    /// <summary>The patch for the fields that the request sets or clears.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isOnHold">Whether the user has an on-hold period. Clearing one that does not exist must not clear the expiry.</param>
    /// <exception cref="OperatorException">A value is out of range.</exception>
    public static PatchUser ToPatch(UserSettings request, bool isOnHold)
    {
        const long MaxHoldSeconds = UserCommands.LongestHoldMs / TimeSpan.MillisecondsPerSecond;
        Require(request.HoldSeconds is not (< 0 or > MaxHoldSeconds), $"'holdSeconds' must be 0 to {MaxHoldSeconds}.");
        Require(request.ResetDays is not > UserCommands.MostResetDays, $"'resetDays' must be 0 to {UserCommands.MostResetDays}.");
        Require(
            !(request.ExpiresAt <= DateTimeOffset.UnixEpoch),
            "'expiresAt' must be after 1970. For a user that never expires, send null."
        );
        Require(!request.Clears(nameof(request.Enabled)), "'enabled' must be true or false.");
        Require(
            request.Note is not { Length: > FleetLimits.TextLength },
            Message.Of("note_too_long", $"'note' must have at most {FleetLimits.TextLength:max} characters.")
        );

        var patch = new PatchUser();
        long? hold = request.HoldSeconds is > 0 and { } seconds
            ? Math.Max(1, (long)Math.Round(seconds * TimeSpan.MillisecondsPerSecond))
            : null;
        bool endsHold = isOnHold && (request.HoldSeconds == 0 || request.Clears(nameof(request.HoldSeconds)));
        (request.ExpiresAt?.ToUnixTimeMilliseconds() ?? Cleared(nameof(request.ExpiresAt), 0L)).IfGiven(value =>
            patch.ExpiresUnixMs = value
        );
        (hold ?? (endsHold ? 0 : null)).IfGiven(value => patch.HoldMs = value);
        request.Enabled.IfGiven(value => patch.IsOff = !value);
        (request.MaxDevices ?? Cleared(nameof(request.MaxDevices), 0u)).IfGiven(value => patch.Devices = value);
        (request.QuotaBytes ?? Cleared(nameof(request.QuotaBytes), 0ul)).IfGiven(value => patch.QuotaBytes = value);
        (request.ResetDays ?? Cleared(nameof(request.ResetDays), 0u)).IfGiven(value => patch.ResetDays = value);
        (request.Clears(nameof(request.Note)) ? "" : request.Note).IfGiven(value => patch.Note = FleetRules.ToText(value));
        if (request.Groups is not null || request.Clears(nameof(request.Groups)))
        {
            patch.Groups = JoinGroups(request.Groups ?? []);
        }

        return patch;

        T? Cleared<T>(string property, T none)
            where T : struct => request.Clears(property) ? none : null;
    }

    private static string JoinGroups(IEnumerable<string> groups)
    {
        string[] names = [.. groups.Select(name => name.Trim().ToLowerInvariant()).Distinct().Order(StringComparer.Ordinal)];
        Require(
            string.Join(',', names).Length <= FleetLimits.TextLength,
            $"The groups of a user must have at most {FleetLimits.TextLength} characters in all."
        );
        return names.FirstOrDefault(name => !FleetRules.IsName(name)) is { } wrong
            ? throw OperatorException.Invalid(
                Message.Of(
                    "invalid_group_name",
                    $"'{FleetRules.ToText(wrong):name}' is not a valid group name. "
                        + $"Use 1 to {FleetLimits.NameLength:max} letters, digits and hyphens, such as premium."
                )
            )
            : string.Join(',', names);
    }
}
