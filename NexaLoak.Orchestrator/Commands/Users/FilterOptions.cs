using System.CommandLine;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary>The options that select users for a list or a bulk change.</summary>
internal static class FilterOptions
{
    private const string States = "active, disabled, expired, quota-exceeded or on-hold";

    private static readonly Option<string?> Search = new("--search")
    {
        Description = "Only users with this text in the name or the note, or with this UUID, password, link or subscription URL.",
        HelpName = "TEXT",
    };

    private static readonly Option<string?> State = new Option<string?>("--state")
    {
        Description = $"Only users in this state: {States}.",
        HelpName = "STATE",
    }.Checked(typed => ReadState(typed) is not null, $"is not a state. Use {States}.");

    private static readonly Option<string?> Group = new("--group") { Description = "Only users in this group.", HelpName = "NAME" };
    private static readonly Option<bool?> Online = new("--online") { Description = "Only users with traffic in the last 90 seconds." };
    private static readonly Option<string?> Expiring = Duration("--expiring", "Only users who will expire within this time, such as 7d.");
    private static readonly Option<string?> Inactive = Duration("--inactive", "Only users who were neither seen nor added in this time.");
    private static readonly Option<bool?> LowOnData = new("--low-on-data")
    {
        Description = "Only users who can connect, and have used at least 80 % of their data.",
    };

    /// <summary>The options.</summary>
    public static Option[] All => [Search, State, Group, Online, Expiring, Inactive, LowOnData];

    /// <summary>The given conditions.</summary>
    public static ListUsersRequest Read(ParseResult arguments) =>
        new(ReadState(arguments.GetValue(State) ?? ""), arguments.GetValue(Group), arguments.GetValue(Search))
        {
            Online = arguments.GetValue(Online),
            ExpiringDays = TypedDuration.ReadDays(arguments.GetValue(Expiring) ?? ""),
            InactiveDays = TypedDuration.ReadDays(arguments.GetValue(Inactive) ?? ""),
            LowOnData = arguments.GetValue(LowOnData),
        };

    private static Option<string?> Duration(string name, string description) =>
        new Option<string?>(name) { Description = description, HelpName = "TIME" }.Checked(
            typed => TypedDuration.ReadDays(typed) is not null,
            TypedDuration.Problem
        );

    // Also accepts the words that 'users list' prints.
    private static string? ReadState(string typed) =>
        TypedText.Normalize(typed).Replace('-', '_').Replace(' ', '_') switch
        {
            "active" or "on" => "active",
            "disabled" or "off" => "disabled",
            "quota_exceeded" or "used_up" or "limited" => "quota_exceeded",
            ("expired" or "on_hold") and var same => same,
            _ => null,
        };
}
