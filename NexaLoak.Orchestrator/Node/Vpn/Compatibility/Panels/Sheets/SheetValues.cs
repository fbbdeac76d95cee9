using System.Globalization;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>Rewrites dates and numbers, as spreadsheets save them in each country, to the forms that the CLI reads.</summary>
internal sealed partial class SheetValues(char separator, DateTimeOffset now)
{
    private const int Months = 12;
    private const int Noon = 12;

    // A spreadsheet counts days from the end of 1899. These are the years 2000 to 2099.
    private const int FirstSerialDay = 36_526;
    private const int LastSerialDay = 73_050;

    private bool _hasDayFirst;
    private bool _hasMonthFirst;

    /// <summary>Learns the order of day and month from a date that leaves no doubt, such as 25/03/2030.</summary>
    public void Observe(string cell)
    {
        if (YearLast().Match(TypedText.Normalize(cell)) is { Success: true } date)
        {
            _hasDayFirst |= NumberOf(date, "first") > Months;
            _hasMonthFirst |= NumberOf(date, "second") > Months;
        }
    }

    /// <summary>A date for <see cref="TypedExpiry"/>. An ambiguous one stays as it is, and is refused there.</summary>
    public string Date(string cell)
    {
        string text = TypedText.Normalize(cell);
        if (int.TryParse(text, CultureInfo.InvariantCulture, out int serial) && serial is >= FirstSerialDay and <= LastSerialDay)
        {
            return DateTime.FromOADate(serial).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        }

        text = TwelveHours()
            .Replace(text, time =>
            {
                int hour = (NumberOf(time, "hour") % Noon) + (time.Value.Contains('p', StringComparison.Ordinal) ? Noon : 0);
                return $"{hour}{time.Groups["rest"]}";
            });

        // A spreadsheet adds midnight to a date that has no time.
        text = Midnight().Replace(text, "");
        text = NamedMonth().Replace(text, date => $"{date.Groups["day"]} {date.Groups["month"]} {YearOf(date)}");
        return YearLast()
            .Replace(text, date =>
            {
                (int first, int second, string mark) = (NumberOf(date, "first"), NumberOf(date, "second"), date.Groups["mark"].Value);
                return _hasDayFirst == _hasMonthFirst ? $"{first}{mark}{second}{mark}{YearOf(date)}"
                    : _hasDayFirst ? $"{YearOf(date)}-{second}-{first}"
                    : $"{YearOf(date)}-{first}-{second}";
            });
    }

    /// <summary>An amount with its unit; empty if a separator could mean decimals or thousands.</summary>
    public string Amount(string cell, string unit)
    {
        string text = TypedText.Normalize(cell);
        if (Exponent().IsMatch(text))
        {
            text = double.Parse(text.Replace(',', '.'), CultureInfo.InvariantCulture).ToString("0.######", CultureInfo.InvariantCulture);
        }

        text = Grouped().Replace(text, number => number.Value.Replace(number.Groups["mark"].Value, "", StringComparison.Ordinal));
        return separator != ',' && OneDot().IsMatch(text) ? ""
            : text is [.., >= '0' and <= '9'] ? text + unit
            : text;
    }

    private static int NumberOf(Match match, string group) => int.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    // Two digits that would be long past may be a day, or a year of another calendar. They stay, and are refused.
    private string YearOf(Match date) =>
        date.Groups["year"].Length == 2 && 2000 + NumberOf(date, "year") >= now.Year - 5
            ? $"20{date.Groups["year"]}"
            : date.Groups["year"].Value;

    [GeneratedRegex(
        @"\A(?<first>[0-9]{1,2})(?:(?<mark>[/.])(?<second>[0-9]{1,2})\k<mark>(?<year>[0-9]{4}|[0-9]{2})"
            + @"|(?<mark>-)(?<second>[0-9]{1,2})-(?<year>[0-9]{4}))\b,?"
    )]
    private static partial Regex YearLast();

    [GeneratedRegex(@"\A(?<day>[0-9]{1,2})[- ](?<month>[a-z]{3})[- ](?<year>[0-9]{4}|[0-9]{2})\z")]
    private static partial Regex NamedMonth();

    [GeneratedRegex(@"(?<hour>[0-9]{1,2})(?<rest>(:[0-9]{2}){1,2})\s?[ap]m\z")]
    private static partial Regex TwelveHours();

    [GeneratedRegex(@"[ t]0?0:00(:00(\.0+)?)?\z")]
    private static partial Regex Midnight();

    [GeneratedRegex(@"\A[0-9]([.,][0-9]+)?e[+-]?[0-9]{1,2}\z")]
    private static partial Regex Exponent();

    // Thousands separators that leave no doubt: a space, a repeated one, or one that precedes a different decimal mark.
    [GeneratedRegex(
        @"\A[0-9]{1,3}(?:(?:(?<mark>[\s'’٬])[0-9]{3})+|(?<mark>[.,])[0-9]{3}(?:(?:\k<mark>[0-9]{3})+|(?=[.,][0-9])(?!\k<mark>)))(?![0-9])"
    )]
    private static partial Regex Grouped();

    [GeneratedRegex(@"\A[1-9][0-9]{0,2}\.[0-9]{3}(?![0-9])")]
    private static partial Regex OneDot();
}
