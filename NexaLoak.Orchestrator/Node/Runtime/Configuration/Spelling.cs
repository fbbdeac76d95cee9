namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Recognizes typing errors.</summary>
internal static class Spelling
{
    private const int MaxLengthForOneEdit = 5;

    /// <summary>The name that differs least from a word, and by at most two edits; <c>null</c> for none.</summary>
    public static string? Closest(string word, IEnumerable<string> names)
    {
        int maxEdits = word.Length <= MaxLengthForOneEdit ? 1 : 2;
        return names
            .Where(name => Math.Abs(name.Length - word.Length) <= maxEdits && Distance(word, name) <= maxEdits)
            .MinBy(name => Distance(word, name));
    }

    // Optimal string alignment distance: insertions, deletions, substitutions, and swaps of adjacent letters.
    private static int Distance(string from, string to)
    {
        int[][] edits = new int[from.Length + 1][];
        edits[0] = [.. Enumerable.Range(0, to.Length + 1)];
        for (int i = 1; i <= from.Length; i++)
        {
            edits[i] = new int[to.Length + 1];
            edits[i][0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                int substitution = edits[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                edits[i][j] = Math.Min(substitution, Math.Min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                {
                    edits[i][j] = Math.Min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }

        return edits[from.Length][to.Length];
    }
}
