using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;
using static NexaLoak.Orchestrator.Features.Users.Administration.RequestChecks;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Validates requests, and turns them into changes that do not name their users yet.</summary>
internal static class ChangeMapping
{
    /// <summary>Follows a text that is no duration.</summary>
    public static readonly Message NotDuration = Message.Of("not_duration", $"{TypedDuration.Problem}");

    private static readonly Message NotExpiry = Message.Of("not_expiry", $"{TypedExpiry.Problem}");
    private static readonly Message NotExtension = Message.Of("not_extension", $"{TypedExtension.Problem}");
    private static readonly Message NotRefundable = Message.Of(
        "not_refundable",
        $"Only a top-up can take data back. Choose a top-up (--top-up), or edit the quota."
    );
    private static readonly Message NotSchedule = Message.Of("not_schedule", $"{ResetSchedule.Problem}");
    private static readonly Message NotSize = Message.Of("not_size", $"{ByteSize.Problem}");

    /// <summary>The change for the settings and the credentials of one user.</summary>
    public static ChangeUsers ForUser(UserRequest request, bool isOnHold, long nowUnixMs)
    {
        ChangeUsers change = ForSettings(request, isOnHold, nowUnixMs);
        Require(request is { LimitBytes: null } or { QuotaBytes: null, QuotaText: null }, "Give either 'limitBytes' or the quota.");
        (request.Clears(nameof(request.LimitBytes)) ? 0 : request.LimitBytes).IfGiven(value => change.LimitBytes = value);
        request.Uuid.IfGiven(value => change.Id = ReadUuid(value, "uuid"));
        Given(request.VmessId, nameof(request.VmessId)).IfGiven(value => SetCredential(change, "vmess", value));
        Given(request.TrojanPassword, nameof(request.TrojanPassword)).IfGiven(value => SetCredential(change, "trojan", value));
        Given(request.ShadowsocksPassword, nameof(request.ShadowsocksPassword))
            .IfGiven(value => SetCredential(change, "shadowsocks", value));
        IEnumerable<KeyValuePair<string, string>> credentials = request.Clears(nameof(request.Credentials))
            ? ProtocolCredentials.Protocols.Select(protocol => KeyValuePair.Create(protocol, ""))
            : request.Credentials ?? Enumerable.Empty<KeyValuePair<string, string>>();
        foreach ((string protocol, string? credential) in credentials)
        {
            SetCredential(change, protocol, credential ?? "");
        }

        return change;

        string? Given(string? value, string property) => request.Clears(property) ? "" : value;
    }

    /// <summary>The change for settings, whether they are numbers or typed text.</summary>
    public static ChangeUsers ForSettings(UserSettings settings, bool isOnHold, long nowUnixMs)
    {
        var change = new ChangeUsers { Patch = UserMapping.ToPatch(settings, isOnHold) };
        SetExpiry(change, settings, nowUnixMs);
        SetQuota(change, settings);
        SetSchedule(change, settings);
        (settings.Clears(nameof(settings.Plan)) ? "" : settings.Plan).IfGiven(value => change.Plan = value);
        return change;
    }

    /// <summary>The change that adds time, data or both, or takes one back. With a kind, it is a renewal or a top-up.</summary>
    public static ChangeUsers ForExtension(double? days, ulong? bytes, string? by, string? kind, string? plan)
    {
        if (kind is ExtendUserRequest.Renewal && (days, bytes, by) is (null, null, null))
        {
            Require(plan?.Trim() is not "", "The plan is empty. Give its name, or leave it out.");
            var renewal = new ChangeUsers
            {
                Patch = new PatchUser(),
                Purchase = Purchase.Renewal,
                Repeats = plan is null,
            };
            plan.IfGiven(value => renewal.Plan = value);
            return renewal;
        }

        Require(plan is null, "A plan needs a renewal (--renew), without a time or an amount of data.");
        ChangeUsers change = ForExtension(days, bytes, by);
        if (change.Purchase is Purchase.Refund)
        {
            return kind is ExtendUserRequest.TopUp ? change : throw OperatorException.Invalid(NotRefundable);
        }

        change.Purchase = kind switch
        {
            null => Purchase.Unspecified,
            ExtendUserRequest.Renewal => Purchase.Renewal,
            ExtendUserRequest.TopUp => Purchase.TopUp,
            _ => throw Unreadable(kind, $"is not a kind of extension. Use {ExtendUserRequest.Renewal} or {ExtendUserRequest.TopUp}."),
        };
        Require(kind is null || change.AddMs >= 0, Message.Of("purchase_takes_time", $"A renewal or a top-up cannot take time back."));
        Require(change is not { Purchase: Purchase.TopUp, AddBytes: 0 }, "A top-up needs an amount of data, such as 10GB.");
        return change;
    }

    /// <summary>The fleet version that a change needs; <c>null</c> for none.</summary>
    public static int? VersionFor(ChangeUsers change) =>
        change.Plan.Length > 0 || change.Repeats ? PlanCommands.Version
        : change.Purchase is not Purchase.Unspecified || change.Credentials.Any(one => one.Value.Length > 0) ? 6
        : null;

    private static ChangeUsers ForExtension(double? days, ulong? bytes, string? by)
    {
        if (by is not null)
        {
            Require(days is null && bytes is null, "Give either 'by', or 'days' and 'bytes'.");
            TypedExtension typed = TypedExtension.Read(by) ?? throw Unreadable(by, NotExtension);
            if (typed.Time is { Ticks: < 0 } taken)
            {
                return new ChangeUsers { Patch = new PatchUser(), AddMs = (long)taken.TotalMilliseconds };
            }

            if (typed.TakenBytes is { } refund)
            {
                return new ChangeUsers
                {
                    Patch = new PatchUser(),
                    AddBytes = refund,
                    Purchase = Purchase.Refund,
                };
            }

            (days, bytes) = (typed.Time?.TotalDays, typed.Bytes);
        }

        long ms = DaysToMs(days, "days") ?? 0;
        Require(ms > 0 || bytes > 0, "There is nothing to add. Give 'days', 'bytes' or both.");
        return new ChangeUsers
        {
            Patch = new PatchUser(),
            AddMs = ms,
            AddBytes = bytes ?? 0,
        };
    }

    private static void SetCredential(ChangeUsers change, string protocol, string value)
    {
        Require(
            ProtocolCredentials.Protocols.Contains(protocol),
            $"credentials: a protocol is unknown. Use {string.Join(", ", ProtocolCredentials.Protocols)}."
        );
        value = protocol == "vmess" && value.Length > 0 ? ReadUuid(value, "vmessId") : value;
        Require(FleetRules.IsText(value), $"A password must be one line of at most {FleetLimits.TextLength} characters.");
        switch (protocol)
        {
            case "vmess":
                change.VmessId = value;
                break;
            case "trojan":
                change.TrojanPassword = value;
                break;
            case "shadowsocks":
                change.ShadowsocksPassword = value;
                break;
            default:
                change.Credentials.Add(new CredentialRecord { Protocol = protocol, Value = value });
                break;
        }
    }

    private static void SetExpiry(ChangeUsers change, UserSettings settings, long nowUnixMs)
    {
        if (settings.ExpiresText is not { } typed)
        {
            Require(
                settings.OnHold is not true,
                Message.Of("hold_needs_duration", $"An on-hold period needs a duration. Give one in 'expiresText', such as 30d.")
            );
            return;
        }

        Require(settings is { ExpiresAt: null, HoldSeconds: null }, "Give either 'expiresText', or 'expiresAt' and 'holdSeconds'.");
        if (settings.OnHold is true)
        {
            change.Patch.HoldMs = ReadMs(typed);
        }
        else if (TypedText.AfterPlus(typed) is { } added)
        {
            change.AddMs = ReadMs(added);
        }
        else
        {
            change.Patch.ExpiresUnixMs = TypedExpiry.Read(typed, Timestamp.Of(nowUnixMs)) ?? throw Unreadable(typed, NotExpiry);
        }

        long ReadMs(string text) => (long)(TypedDuration.Read(text) ?? throw Unreadable(typed, NotDuration)).TotalMilliseconds;
    }

    private static void SetQuota(ChangeUsers change, UserSettings settings)
    {
        if (settings.QuotaText is not { } typed)
        {
            return;
        }

        Require(settings.QuotaBytes is null, "Give either 'quotaText' or 'quotaBytes'.");
        if (TypedText.AfterPlus(typed) is { } added)
        {
            change.AddBytes = ByteSize.Read(added) is > 0 and { } bytes ? bytes : throw Unreadable(typed, NotSize);
        }
        else
        {
            change.Patch.QuotaBytes = ByteSize.Read(typed) ?? throw Unreadable(typed, NotSize);
        }
    }

    private static void SetSchedule(ChangeUsers change, UserSettings settings)
    {
        uint? day = settings.Clears(nameof(settings.ResetDayOfMonth)) ? 0 : settings.ResetDayOfMonth;
        Require(day is not > ResetSchedule.LastDay, $"'resetDayOfMonth' must be 1 to {ResetSchedule.LastDay}, or null for none.");
        Require(!(day > 0 && settings.ResetDays > 0), "Give either 'resetDays' or 'resetDayOfMonth'.");
        if (settings.ResetText is { } typed)
        {
            Require(settings is { ResetDays: null, ResetDayOfMonth: null }, "Give either 'resetText' or a number for the schedule.");
            ResetSchedule schedule = ResetSchedule.Read(typed) ?? throw Unreadable(typed, NotSchedule);
            (change.Patch.ResetDays, day) = (schedule.Days, schedule.DayOfMonth);
        }

        day.IfGiven(value => change.ResetDayOfMonth = value);
    }

    private static string ReadUuid(string text, string field) =>
        Guid.TryParse(text, out Guid id)
            ? id.ToString()
            : throw OperatorException.Invalid(
                Message.Of("not_uuid", $"'{field:field}' must be a UUID: 32 hexadecimal digits, with or without hyphens.")
            );
}
