using System.Text;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>A row of a CSV file that is not empty.</summary>
/// <param name="Line">The line on which it begins.</param>
/// <param name="Cells">The cells, without quotes and surrounding spaces.</param>
/// <param name="IsWhole">False if it has no end within the limit, as after a quote that is never closed. No row follows.</param>
internal sealed record CsvRow(int Line, string[] Cells, bool IsWhole)
{
    /// <summary>The limit for one row.</summary>
    public const int MaxChars = 64 << 10;

    /// <summary>Reads the rows on demand. A quote counts only at the start of a cell, as in spreadsheets.</summary>
    public static IEnumerable<CsvRow> Read(string file, char separator)
    {
        using TextReader text = TextFile.Open(file);
        var cell = new StringBuilder();
        List<string> cells = [];
        (int line, int start, int chars, int previous) = (1, 1, 0, 0);
        (bool isQuoted, bool wasQuoted) = (false, false);
        for (int sign = 0; sign >= 0; previous = sign)
        {
            sign = text.Read();
            line += sign == '\r' || (sign == '\n' && previous != '\r') ? 1 : 0;
            if (++chars > MaxChars || (sign < 0 && isQuoted))
            {
                yield return new CsvRow(start, [], IsWhole: false);
                yield break;
            }

            if (sign == '"' && (isQuoted || (wasQuoted ? previous == '"' : cell.Length == 0)))
            {
                cell.Append('"', wasQuoted && !isQuoted ? 1 : 0);
                (isQuoted, wasQuoted) = (!isQuoted, true);
            }
            else if (isQuoted || (sign != separator && sign is not ('\r' or '\n' or < 0)))
            {
                cell.Append((char)sign, cell.Length > 0 || sign != ' ' ? 1 : 0);
            }
            else
            {
                cells.Add(cell.Replace("\r\n", "\n").ToString().Trim());
                (cell.Length, wasQuoted) = (0, false);
                if (sign != separator)
                {
                    if (cells.Exists(value => value.Length > 0))
                    {
                        yield return new CsvRow(start, [.. cells], IsWhole: true);
                    }

                    (cells, start, chars) = ([], line, 0);
                }
            }
        }
    }
}
