using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Users.Input;

/// <summary>When a user's usage is reset: after a number of days, on a day of each month, or never if both are 0.</summary>
internal readonly record struct ResetSchedule(uint Days, uint DayOfMonth)
{
    /// <summary>The highest day of the month. A shorter month uses its last day.</summary>
    public const int LastDay = 31;

    /// <summary>Follows the text that could not be read.</summary>
    public const string Problem =
        "is not a number of days or a schedule. Use a value such as 30d (at most 3660d), weekly, monthly, monthly:15, or never.";

    /// <summary>Reads "30d", "weekly", "monthly", "monthly:15" or "never"; <c>null</c> for anything else.</summary>
    public static ResetSchedule? Read(string typed) =>
        TypedText.Normalize(typed).Split([':', ' '], StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["0" or "never" or "none" or "off"] => new(0, 0),
            ["daily" or "day"] => new(1, 0),
            ["weekly" or "week"] => new(7, 0),
            ["yearly" or "year"] => new(365, 0),
            ["monthly" or "month"] => new(0, 1),
            ["monthly", "last"] => new(0, LastDay),
            ["monthly", var text] when uint.TryParse(text, CultureInfo.InvariantCulture, out uint day) && day is >= 1 and <= LastDay => new(
                0,
                day
            ),
            _ when TypedDuration.ReadDays(typed) is <= UserCommands.MostResetDays and { } days && double.IsInteger(days) => new(
                (uint)days,
                0
            ),
            _ => null,
        };
}
