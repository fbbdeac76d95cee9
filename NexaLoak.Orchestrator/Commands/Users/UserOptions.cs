using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary>The options that set a user's limits, groups and note.</summary>
internal static class UserOptions
{
    private const int MaxDevices = 1_000;

    public static readonly Option<string?> Plan = new("--plan")
    {
        Description = "A new user buys this plan, and other options override it. An existing user only remembers it for renewals.",
        HelpName = "NAME",
    };

    private static readonly Option<string?> Expires = new Option<string?>("--expires")
    {
        Description = "When access expires: 30d, 12h, 2027-01-31 (inclusive, UTC), or never. +30d adds to the current expiry.",
        HelpName = "WHEN",
    }.Checked(
        typed =>
            TypedText.AfterPlus(typed) is { } added
                ? TypedDuration.Read(added) is not null
                : TypedExpiry.Read(typed, DateTimeOffset.UtcNow) is not null,
        TypedExpiry.Problem
    );

    private static readonly Option<bool> OnHold = new("--on-hold")
    {
        Description = "Start the --expires period with the user's first real use. A latency test does not start it.",
    };

    private static readonly Option<string?> Quota = new Option<string?>("--quota")
    {
        Description = "Traffic quota for upload plus download across all servers, such as 50GB; 0 for unlimited. +10GB adds to it.",
        HelpName = "AMOUNT",
    }.Checked(
        typed => TypedText.AfterPlus(typed) is { } added ? ByteSize.Read(added) > 0 : ByteSize.Read(typed) is not null,
        ByteSize.Problem
    );

    public static readonly Option<string?> Reset = new Option<string?>("--reset")
    {
        Description = "When the used traffic is reset: an interval such as 30d, monthly (on the 1st), monthly:15, or never.",
        HelpName = "DAYS",
    }.Checked(typed => ResetSchedule.Read(typed) is not null, ResetSchedule.Problem);

    public static readonly Option<int?> Devices = new Option<int?>("--devices")
    {
        Description = "Device limit, by hardware ID and by the networks that are connected at once; 0 for unlimited.",
        HelpName = "N",
    }.InRange(0, MaxDevices);

    public static readonly Option<string?> Groups = new("--groups")
    {
        Description = "The user's groups, such as premium,staff. The VPN config can limit an inbound to a group.",
        HelpName = "NAMES",
    };

    private static readonly Option<string?> Note = new("--note") { Description = "A free-text note.", HelpName = "TEXT" };

    /// <summary>The options. A command that has them also needs <see cref="CheckHold"/>.</summary>
    public static Option[] All => [Plan, Expires, OnHold, Quota, Reset, Devices, Groups, Note];

    /// <summary>Makes an option refuse values that fail a test.</summary>
    public static Option<T> Checked<T>(this Option<T> option, Predicate<string> holds, string otherwise)
    {
        option.Validators.Add(result => CheckedOption.Require(result, holds, otherwise));
        return option;
    }

    /// <summary>Makes an option refuse everything but the integers of a range.</summary>
    public static Option<int?> InRange(this Option<int?> option, int min, int max) =>
        option.Checked(
            typed => int.TryParse(typed, NumberStyles.None, CultureInfo.InvariantCulture, out int value) && value >= min && value <= max,
            $"is not a number from {min} to {max}."
        );

    /// <summary>Refuses <c>--on-hold</c> without a duration.</summary>
    public static void CheckHold(CommandResult result)
    {
        if (result.GetValue(OnHold) && (result.GetResult(Expires)?.Tokens is not [var typed] || TypedDuration.Read(typed.Value) is null))
        {
            result.AddError("--on-hold needs a duration. Add --expires 30d, or a number of hours such as 12h.");
        }
    }

    /// <summary>The v1 parameters. Values go as numbers where possible, because nodes of earlier versions do not parse text.</summary>
    public static IEnumerable<(string Name, object? Value)> ToParameters(ParseResult arguments)
    {
        if (arguments.GetValue(Expires) is { } when)
        {
            yield return arguments.GetValue(OnHold) ? ("hold", (long?)TypedDuration.Read(when)?.TotalMilliseconds)
            : TypedExpiry.Read(when, DateTimeOffset.UtcNow) is { } unixMs ? ("expires", unixMs)
            : ("expiresText", when);
        }

        if (arguments.GetValue(Quota) is { } quota)
        {
            yield return ByteSize.Read(quota) is { } bytes ? ("quota", bytes) : ("quotaText", quota);
        }

        if (arguments.GetValue(Reset) is { } reset)
        {
            yield return ResetSchedule.Read(reset) is { DayOfMonth: 0 } schedule ? ("reset", schedule.Days) : ("resetText", reset);
        }

        yield return ("plan", arguments.GetValue(Plan));
        yield return ("devices", arguments.GetValue(Devices));
        yield return ("groups", ReadGroups(arguments) is { } groups ? string.Join(',', groups) : null);
        yield return ("note", arguments.GetValue(Note));
    }

    /// <summary>The request with the given settings.</summary>
    public static BulkUsersRequest AddTo(BulkUsersRequest request, ParseResult arguments) =>
        request with
        {
            Plan = arguments.GetValue(Plan) ?? request.Plan,
            ExpiresText = arguments.GetValue(Expires),
            OnHold = arguments.GetValue(OnHold) ? true : null,
            QuotaText = arguments.GetValue(Quota),
            ResetText = arguments.GetValue(Reset),
            MaxDevices = (uint?)arguments.GetValue(Devices),
            Groups = ReadGroups(arguments),
            Note = arguments.GetValue(Note),
        };

    /// <summary>Says how an expiry date was read, if it is Persian or in the past.</summary>
    public static async Task ExplainExpiryAsync(ParseResult arguments, WarningHandler warnings)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        if (arguments.GetValue(Expires) is not { } typed || TypedExpiry.Read(typed, now) is not (> 0 and { } unixMs))
        {
            return;
        }

        TextWriter notes = arguments.InvocationConfiguration.Error;
        if (TypedExpiry.IsPersian(typed))
        {
            string day = Timestamp.Of(unixMs - 1).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
            await notes.WriteLineAsync($"{typed} was read as a date of the Persian calendar: the last day is {day}.");
        }

        if (unixMs <= now.ToUnixTimeMilliseconds())
        {
            await warnings.HandleAsync($"{typed} is in the past. An expired user cannot connect until you set a later date.", default);
        }
    }

    /// <summary>The value of <c>--groups</c>.</summary>
    public static string[]? ReadGroups(ParseResult arguments) =>
        arguments
            .GetValue(Groups)
            ?.Split([',', '\u060C', '\uFF0C'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
