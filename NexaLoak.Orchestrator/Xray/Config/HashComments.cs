namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>V2Ray and Xray take comments that begin with <c>#</c>, which JSON parsers don't know.</summary>
internal static class HashComments
{
    /// <summary>Puts spaces in the place of such comments, so that every line and column stays where it is.</summary>
    public static string Blank(string text)
    {
        char[] signs = text.ToCharArray();
        for (int i = 0; i < signs.Length; i++)
        {
            switch (signs[i])
            {
                case '"':
                    i = EndOfString(text, i);
                    break;
                case '/' when text.AsSpan(i).StartsWith("//", StringComparison.Ordinal):
                    i = EndOf(text, "\n", i);
                    break;
                case '/' when text.AsSpan(i).StartsWith("/*", StringComparison.Ordinal):
                    i = EndOf(text, "*/", i + 2);
                    break;
                case '#':
                    int end = EndOf(text, "\n", i);
                    signs.AsSpan(i..end).Fill(' ');
                    i = end;
                    break;
            }
        }

        return new string(signs);
    }

    private static int EndOfString(string text, int begin)
    {
        int i = begin + 1;
        while (i < text.Length && text[i] != '"')
        {
            i += text[i] == '\\' ? 2 : 1;
        }

        return i;
    }

    private static int EndOf(string text, string mark, int from)
    {
        int end = from < text.Length ? text.IndexOf(mark, from, StringComparison.Ordinal) : -1;
        return end < 0 ? text.Length : end + mark.Length - 1;
    }
}
