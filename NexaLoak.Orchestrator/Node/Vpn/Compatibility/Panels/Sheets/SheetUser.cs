using System.Globalization;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>Reads the user in one row of a table.</summary>
internal sealed class SheetUser(CsvRow row, Dictionary<string, SheetColumn> columns, SheetValues values, long nowUnixMs)
{
    private const int QuotedLength = 40;
    private const string Yes = "true yes y 1 on истина да بله بلی آری 是 wahr";
    private const string No = "false no n 0 off ложь нет خیر نه 否 falsch";
    private const string Ticks = "x х + ✓ ✔ ☑ ✅";

    // The import's settings, and the columns that state them.
    private static readonly (string Setting, string[] Fields)[] Settings =
    [
        ("subscription URL", []),
        ("link settings", []),
        ("expiry", ["expires", "onhold", "holdseconds"]),
        ("disabled state", ["status", "disabled"]),
        ("quota", ["quota"]),
        ("reset schedule", ["reset"]),
        ("usage", ["used"]),
        ("device limit", ["devices"]),
        ("groups", ["groups"]),
        ("note", ["note"]),
        ("top-up", ["extrabytes"]),
    ];

    /// <summary>The user's name.</summary>
    public string Name => UserNames.Clean(Text("username"));

    /// <summary>The settings that a table has no column for.</summary>
    public static ImportSetting[] OmittedBy(Dictionary<string, SheetColumn> columns) =>
        [.. Settings.Where(setting => !setting.Fields.Any(columns.ContainsKey)).Select(setting => ImportSetting.Named(setting.Setting))];

    /// <summary>A cell; empty if the row or the table lacks it.</summary>
    public string Cell(string field) =>
        columns.TryGetValue(field, out SheetColumn? column) ? row.Cells.ElementAtOrDefault(column.Index) ?? "" : "";

    /// <summary>Fills in a user.</summary>
    /// <exception cref="FormatException">A cell is unreadable or ambiguous.</exception>
    public void Read(PanelUser user)
    {
        UserRecord record = user.Record;
        bool isGenerated = Cell("uuid").Length == 0;
        Guid id =
            isGenerated ? Guid.NewGuid()
            : Guid.TryParse(Text("uuid"), out Guid given) ? given
            : throw Unreadable("uuid", "is not a UUID.");
        user.Credentials.Add("vless", id.ToString());
        ReadPlan(user);
        ReadTimes(user);
        user.Row = user.Row! with { HasUuid = !isGenerated };
        (record.QuotaBytes, record.UsedBytes) = (Bytes("quota"), Bytes("used"));
        record.Devices =
            IsUnset("devices") ? 0
            : TypedText.ReadQuantity(Cell("devices")) is (<= int.MaxValue and var count, "") && double.IsInteger(count) ? (uint)count
            : throw Unreadable("devices", "is not a number of devices.");
        (record.ResetDays, record.ResetDayOfMonth) = IsUnset("reset")
            ? default
            : ResetSchedule.Read(Amount("reset")) ?? throw Unreadable("reset", ResetSchedule.Problem);
        record.TopUpBytes = IsUnset("extrabytes")
            ? 0
            : ByteSize.Read(values.Amount(Cell("extrabytes"), "b")) ?? throw Unreadable("extrabytes", ByteSize.Problem);
        if (record is not { ResetDays: 0, ResetDayOfMonth: 0 } && Time("nextresetat") is > 0 and var next)
        {
            EndPeriodAt(record, next);
        }

        AddUnstated(user);
        user.Lose(!columns.ContainsKey("used") && !IsUnset("leftbytes"), "the data that is left: add a column 'used'");
        user.Lose(!columns.ContainsKey("reset") && !IsUnset("nextresetat"), "the reset schedule: add a column 'reset'");
        record.IsOff = IsOff(record);
        user.SetGroups(Text("groups").Split([',', ';'], StringSplitOptions.TrimEntries));
        user.SetNote(Text("note"));
        string token = Text("subscriptionurl").Split('?', '#')[0].TrimEnd('/').Split('/')[^1];
        if (Guid.TryParseExact(token, "D", out Guid own) && own != id && own.ToString() == token)
        {
            record.Token = token;
        }
        else
        {
            user.SetToken(token);
        }
    }

    // The usage and the extra data belong to the period that ends then, also if an early renewal has prolonged it, or if it is over.
    private void EndPeriodAt(UserRecord record, long endUnixMs)
    {
        long inside = Math.Min(nowUnixMs, endUnixMs - 1);
        record.CountedFromUnixMs =
            record.ResetDays > 0
                ? Math.Clamp(endUnixMs - (record.ResetDays * TimeSpan.MillisecondsPerDay), 1, nowUnixMs)
                : Quota.PeriodAt(FleetUser.From(record), inside);
        record.FirstResetUnixMs = Quota.NextReset(FleetUser.From(record), inside) == endUnixMs ? 0 : endUnixMs;
        record.TopUpUntilUnixMs = record is { TopUpBytes: > 0, HoldMs: 0 } ? endUnixMs : 0;
    }

    private void ReadPlan(PanelUser user)
    {
        string plan = Cell("plan") is "-" or "–" or "—" ? "" : UserNames.Clean(Text("plan"));
        user.Record.Plan = UserCommands.IsName(plan) ? plan : "";
        user.Lose(plan != user.Record.Plan, "the plan, whose name is too long or has several lines");
        user.Record.TermMs = IsUnset("termdays")
            ? 0
            : (long)
                (
                    TypedDuration.Read(values.Amount(Cell("termdays"), "d")) ?? throw Unreadable("termdays", TypedDuration.Problem)
                ).TotalMilliseconds;
    }

    // In an export, which has that column, an empty cell means that there is no limit.
    private bool TakesPlan(UserRecord record) => record.Plan.Length > 0 && !columns.ContainsKey("termdays");

    private void AddUnstated(PanelUser user)
    {
        if (TakesPlan(user.Record))
        {
            IEnumerable<string> empty = Settings.Where(one => one.Fields.All(field => Cell(field).Length == 0)).Select(one => one.Setting);
            user.Row = user.Row! with { Unstated = [.. user.Row.Unstated.Union(empty)] };
        }
    }

    private bool IsUnset(string field) => Cell(field) is "" or "-" or "–" or "—" || TypedText.IsNone(Cell(field));

    private string Amount(string field) => values.Amount(Cell(field), columns[field].Unit);

    // Removes the apostrophes with which the export keeps a spreadsheet from reading text as a formula.
    private string Text(string field)
    {
        string cell = Cell(field);
        string text = (cell is ['\'', .. var rest] ? rest : cell).Replace(";'", ";", StringComparison.Ordinal);
        return text != cell && UserExport.TextCell(text)[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal) == cell ? text : cell;
    }

    private ulong Bytes(string field) => IsUnset(field) ? 0 : ByteSize.Read(Amount(field)) ?? throw Unreadable(field, ByteSize.Problem);

    private long Time(string field)
    {
        if (IsUnset(field) || (Cell(field) == "0" && columns[field].Unit.Length == 0))
        {
            return 0;
        }

        // Ten digits are Unix seconds.
        string text =
            Cell(field) is { Length: 10 } digits && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
                ? DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("O", CultureInfo.InvariantCulture)
                : values.Date(Cell(field));
        long time = TypedExpiry.Read(text, DateTimeOffset.FromUnixTimeMilliseconds(nowUnixMs))
            ?? throw Unreadable(
                field,
                "is not a date, or it is ambiguous. Write the year first, as in 2030-03-01, or a duration such as 30d."
            );

        // A date alone is read as the end of that day, which suits only an expiry.
        return field == "expires" || text.Contains(':', StringComparison.Ordinal) ? time : Math.Max(1, time - TimeSpan.MillisecondsPerDay);
    }

    private void ReadTimes(PanelUser user)
    {
        UserRecord record = user.Record;
        string? heldFor = HoldWords.Remove(Cell("expires"));
        TimeSpan? term = IsUnset("expires") ? null : TypedDuration.Read(values.Amount(heldFor ?? Cell("expires"), columns["expires"].Unit));
        (record.AddedUnixMs, user.SeenUnixMs) = (Time("created") is > 0 and var created ? created : nowUnixMs, Time("lastseen"));
        long expiry = term is { } span ? record.AddedUnixMs + (long)span.TotalMilliseconds : Time("expires");
        TimeSpan? hold = HoldDuration(hasExpiry: expiry > 0);
        if (hold is not null && expiry > 0 && hold != term)
        {
            throw Unreadable("onhold", "is a time on hold, but the user has an expiry too. Remove one.");
        }

        string? mark = hold is null ? HoldMark(isInExpiry: heldFor is not null) : null;
        if (hold is null && Cell("expires").Length == 0 && TakesPlan(record))
        {
            user.Row = new SheetRow(HasTerm: false) { Unstated = ["expiry"], IsOnHold = mark is null ? HoldAnswer() : true };
            return;
        }

        if (mark is "status" && expiry > 0 && term is null)
        {
            user.Lose(true, "the hold: write a duration such as 30d in the column 'expires', instead of a date");
        }
        else if (mark is { } field)
        {
            // A table without these columns may only update other settings.
            bool hasTimes = columns.Keys.Any(known => known is "expires" or "onhold" or "holdseconds");
            user.Lose(!hasTimes, "the hold: add a column 'expires' with a duration such as 30d");
            hold = term ?? (hasTimes ? throw Unreadable(field, "needs a duration such as 30d in the column 'expires'.") : null);
        }

        (record.ExpiresUnixMs, record.HoldMs) = hold is { } held ? (0L, (long)held.TotalMilliseconds) : (expiry, 0L);
        user.Row = new SheetRow(HasTerm: term is not null && hold is null);
    }

    private TimeSpan? HoldDuration(bool hasExpiry)
    {
        if (!IsUnset("onhold") && HoldAnswer() is null && TypedText.ReadQuantity(Cell("onhold")) is not (0, _))
        {
            return TypedDuration.Read(Amount("onhold")) ?? throw Unreadable("onhold", "is neither yes, no nor a duration such as 30d.");
        }

        // A panel may keep the seconds after the hold has ended.
        return hasExpiry || IsUnset("holdseconds") ? null
            : TypedText.ReadQuantity(Amount("holdseconds")) is not (<= UserCommands.LongestHoldMs / 1_000 and var seconds, "")
                ? throw Unreadable("holdseconds", "is not a number of seconds, such as 2592000.")
            : seconds >= 1 ? TimeSpan.FromSeconds(seconds)
            : null;
    }

    /// <summary>The column that puts the row on hold without giving the duration; <c>null</c> if none does.</summary>
    private string? HoldMark(bool isInExpiry)
    {
        string? other =
            isInExpiry ? "expires"
            : HoldWords.Remove(Cell("status")) is "" ? "status"
            : null;
        return HoldAnswer() switch
        {
            true => "onhold",
            false when other is not null => throw Unreadable("onhold", $"contradicts the column '{other}'. Change one."),
            _ => other,
        };
    }

    // Under a heading such as "onHoldDays", 1 and 0 are numbers of days.
    private bool? HoldAnswer()
    {
        string answer = TypedText.Normalize(Cell("onhold"));
        return answer is "1" or "0" && columns["onhold"].Unit.Length > 0 ? null
            : TypedText.IsOneOf(answer, $"{Yes} {Ticks}") || HoldWords.Remove(answer) is "" ? true
            : TypedText.IsOneOf(answer, No) ? false
            : null;
    }

    private bool IsOff(UserRecord record)
    {
        (string status, string disabled) = (TypedText.Normalize(Cell("status")).Replace(' ', '_'), TypedText.Normalize(Cell("disabled")));
        bool isDisabled =
            disabled.Length > 0
            && !TypedText.IsOneOf(disabled, No)
            && (TypedText.IsOneOf(disabled, Yes) ? true : throw Unreadable("disabled", "is neither yes nor no."));

        // A user who has run out stays out, also if the table lacks the date or the usage that shows it.
        return isDisabled
            || status switch
            {
                "expired" => record.ExpiresUnixMs == 0,
                "limited" or "quota_exceeded" => record.QuotaBytes == 0 || record.UsedBytes < record.QuotaBytes,
                _ when status.Length == 0 || HoldWords.Remove(status) is "" => false,
                _ when TypedText.IsOneOf(status, $"{Yes} active enabled активен فعال") => false,
                _ when TypedText.IsOneOf(status, $"{No} disabled inactive blocked отключен غیرفعال") => true,
                _ => throw Unreadable("status", "is not a status. Use on_hold, active or disabled."),
            };
    }

    private FormatException Unreadable(string field, string problem) =>
        new($"line {row.Line}, column {field}: '{FleetRules.ToText(Cell(field), QuotedLength)}' {problem.TrimEnd('.')}");
}
