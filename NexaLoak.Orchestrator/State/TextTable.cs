namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Aligns rows of text for a terminal.</summary>
internal static class TextTable
{
    /// <summary>The rows, which have the same number of cells, with two spaces between the columns.</summary>
    public static string Of(IReadOnlyList<string[]> rows)
    {
        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        return string.Join('\n', rows.Select(Line));

        string Line(string[] row) => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd();
    }
}
