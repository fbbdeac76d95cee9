using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>The users in a spreadsheet's CSV file: one row of headings, then one row for each user.</summary>
internal static class SheetFile
{
    private const int MaxBytes = 128 << 20;
    private const int MaxRowsBeforeHeader = 20;
    private const int MaxColumns = 200;
    private const string Totals = "total totals sum итого всего جمع مجموع 合计";

    /// <summary>Reads the table's layout, and returns its users on demand.</summary>
    /// <exception cref="InvalidDataException">It is no table of users.</exception>
    public static IEnumerable<PanelUser> Read(string file, List<string> warnings, long nowUnixMs)
    {
        if (new FileInfo(file).Length > MaxBytes)
        {
            throw new InvalidDataException($"It is text, and a CSV table may have at most {MaxBytes >> 20} MiB.");
        }

        (char separator, CsvRow header, SheetColumn[] known) = FindHeader(file);
        Dictionary<string, SheetColumn> columns = [];
        foreach (SheetColumn column in known.OrderBy(column => column.Preference))
        {
            if (!columns.TryAdd(column.Field, column) && column.Field is not ("username" or "note"))
            {
                throw new InvalidDataException(
                    $"Its columns '{header.Cells[columns[column.Field].Index]}' and '{header.Cells[column.Index]}' "
                        + "mean the same. Remove or rename one."
                );
            }
        }

        string[] ignored =
        [
            .. header.Cells.Where((heading, index) => heading.Length > 0 && columns.Values.All(column => column.Index != index)),
        ];
        if (ignored.Length > 0)
        {
            warnings.Add(
                $"These columns are not read: {FleetRules.ToText(string.Join(", ", ignored))}. "
                    + "Terms need headings such as expires, quota, devices or status."
            );
        }

        var values = new SheetValues(separator, DateTimeOffset.FromUnixTimeMilliseconds(nowUnixMs));
        IEnumerable<CsvRow> rows = CsvRow
            .Read(file, separator)
            .Where(row => row.Line > header.Line && row.Cells is not ["```"] && !row.Cells.SequenceEqual(header.Cells))
            .Select(Checked);
        (int lastLine, bool isTotal, bool lacksUuid) = (0, false, false);
        foreach (CsvRow row in rows.Take((2 * UserCommands.MostUsers) + 1))
        {
            var cells = new SheetUser(row, columns, values, nowUnixMs);
            Array.ForEach(["expires", "created", "lastseen"], field => values.Observe(cells.Cell(field)));
            lacksUuid |= cells.Cell("uuid").Length == 0;
            (lastLine, isTotal) = (
                row.Line,
                TypedText.IsOneOf(TypedText.Normalize(row.Cells.First(cell => cell.Length > 0)).TrimEnd(':'), Totals)
            );
        }

        if (isTotal)
        {
            warnings.Add($"Line {lastLine} is not read, because it has the table's totals.");
        }

        if (lacksUuid)
        {
            warnings.Add("New users without a UUID get a generated one. 'nexaloak users export users.csv' lists their subscription URLs.");
        }

        return Users(rows.Where(row => !isTotal || row.Line != lastLine), header.Cells.Length, columns, values, nowUnixMs);
    }

    private static IEnumerable<PanelUser> Users(
        IEnumerable<CsvRow> rows,
        int width,
        Dictionary<string, SheetColumn> columns,
        SheetValues values,
        long nowUnixMs
    )
    {
        ImportSetting[] omitted = SheetUser.OmittedBy(columns);
        Dictionary<string, int> lines = [];
        foreach (CsvRow row in rows)
        {
            var cells = new SheetUser(row, columns, values, nowUnixMs);
            string name = cells.Name;
            string? error =
                name.Length == 0 ? "has no name"
                : row.Cells.Skip(width).Any(cell => cell.Length > 0)
                    ? "has more cells than the header. Put a value with a separator in quotes"
                : !lines.TryAdd(UserNames.Fold(name), row.Line) ? $"repeats the name of line {lines[UserNames.Fold(name)]}"
                : null;
            yield return PanelUser.Read(name.Length > 0 ? name : $"line {row.Line}", user =>
            {
                user.Omitted = error is null ? omitted : throw new FormatException($"line {row.Line} {error}");
                cells.Read(user);
            });
        }
    }

    private static CsvRow Checked(CsvRow row) =>
        !row.IsWhole
            ? throw new InvalidDataException(
                $"Line {row.Line} of the table has a quote that is never closed, or more than {CsvRow.MaxChars >> 10} KiB."
            )
        : row.Cells.Any(cell => cell.Contains('\uFFFD', StringComparison.Ordinal))
            ? throw new InvalidDataException($"Line {row.Line} of the table is unreadable. {TextFile.NotUnicode}")
        : row;

    // The header is the row, and the separator the one, that give the most known headings. Titles and "sep=" may precede it.
    private static (char Separator, CsvRow Header, SheetColumn[] Columns) FindHeader(string file)
    {
        string head = TextFile.Decode(FileKinds.HeadOf(file));
        string separators = head.TrimStart('"') is ['s' or 'S', 'e' or 'E', 'p' or 'P', '=', var stated, ..] ? $"{stated}" : ",;\t|";
        (char, CsvRow, SheetColumn[] Columns)[] candidates =
        [
            .. from separator in separators
            from row in CsvRow.Read(file, separator).Take(MaxRowsBeforeHeader + 1)
            let columns = row.Cells.Take(MaxColumns).Select(SheetColumn.Of).OfType<SheetColumn>().ToArray()
            where columns.Any(column => column.Field == "username")
            orderby columns.Length descending, row.Line
            select (separator, row, columns),
        ];
        return candidates is [var best, ..]
            ? best
            : throw new InvalidDataException(
                head.TrimEnd('\uFFFD').Contains('\uFFFD', StringComparison.Ordinal)
                    ? TextFile.NotUnicode
                    : "It is text, but no table with a column 'name'. Start a table with headings such as: name,expires,quota,note."
            );
    }
}
