using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using static NexaLoak.Orchestrator.Compatibility.Panels.Files.SqlLexer;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Reads the literals that dump programs write. NULL becomes an empty text, and an expression is an error.</summary>
internal static partial class SqlValues
{
    /// <summary>The limit for the columns of a table.</summary>
    public const int MaxColumns = 200;

    private const int MaxDepth = 4;

    /// <summary>Reads a list in parentheses.</summary>
    public static string[] ReadList(SqlLexer sql, Func<string> readItem)
    {
        List<string> items = [];
        long chars = 0;
        for (char before = '('; items.Count == 0 || !sql.Is(')'); before = ',')
        {
            if (!sql.Is(before))
            {
                throw NoLiteral(sql);
            }

            sql.Next();
            items.Add(readItem());
            if (items.Count > MaxColumns || (chars += items[^1].Length) > MaxRowChars)
            {
                throw sql.Error($"has a row of more than {MaxColumns} columns or {MaxRowChars >> 20} MiB");
            }
        }

        sql.Next();
        return [.. items];
    }

    /// <summary>Reads a row of an INSERT.</summary>
    public static string[] ReadRow(SqlLexer sql, int depth = 0) => ReadList(sql, () => Read(sql, depth));

    /// <summary>Splits a row of PostgreSQL's COPY.</summary>
    public static string[] SplitCopyRow(string line) =>
        Array.ConvertAll(line.Split('\t', MaxColumns + 1), cell =>
            cell == @"\N" ? "" : CopyEscape().Replace(cell, escape => $"{Unescape(escape.Value[1])}")
        );

    private static string Read(SqlLexer sql, int depth)
    {
        Token kind = sql.Kind;
        string value = sql.Take();
        return kind == Token.Text
            ? value
            : (value.ToLowerInvariant(), kind) switch
            {
                _ when depth == MaxDepth => throw NoLiteral(sql),
                ("-", Token.Symbol) => $"-{Read(sql, depth + 1)}",
                (_, not Token.Word) => throw NoLiteral(sql),
                ("null", _) => "",
                ("x", _) => FromHex(sql, sql.Take()),
                (['0', 'x', .. var digits], _) => FromHex(sql, digits),
                ("true" or "false" or [>= '0' and <= '9', ..], _) => value,

                // A character set or a bit string: _binary '...', N'...' or b'1'.
                ("n" or "b" or ['_', ..], _) => Read(sql, depth + 1),
                (var function, _) => Call(function, ReadRow(sql, depth + 1)) ?? throw NoLiteral(sql),
            };
    }

    // SQLite writes control characters with these functions. None of them makes a text longer.
    private static string? Call(string function, string[] arguments) =>
        (function, arguments) switch
        {
            ("char", ["10"]) => "\n",
            ("char", ["13"]) => "\r",
            ("replace", [var text, { Length: > 0 } mark, { Length: 1 } sign]) => text.Replace(mark, sign, StringComparison.Ordinal),
            ("unistr", [var text]) => UnicodeEscape()
                .Replace(text, escape =>
                    escape.Length == 2
                        ? @"\"
                        : $"{(char)ushort.Parse(escape.ValueSpan[2..], NumberStyles.HexNumber, CultureInfo.InvariantCulture)}"
                ),
            _ => null,
        };

    private static string FromHex(SqlLexer sql, string digits) =>
        digits.Length % 2 == 0 && digits.All(char.IsAsciiHexDigit)
            ? Encoding.UTF8.GetString(Convert.FromHexString(digits))
            : throw NoLiteral(sql);

    private static InvalidDataException NoLiteral(SqlLexer sql) =>
        sql.Error("has something else than plain values, and the import runs no SQL. Use the unchanged output of the dump program");

    [GeneratedRegex(@"\\.")]
    private static partial Regex CopyEscape();

    [GeneratedRegex(@"\\(\\|u[0-9a-fA-F]{4})")]
    private static partial Regex UnicodeEscape();
}
