using System.Text;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>Splits a dump of MySQL, MariaDB, PostgreSQL or SQLite into tokens.</summary>
/// <param name="text">The dump.</param>
/// <param name="onComment">Receives the start of each comment.</param>
internal sealed class SqlLexer(TextReader text, Action<string> onComment)
{
    /// <summary>The limit for the values of one row. An inbound of 3x-ui has all its clients in one value.</summary>
    public const int MaxRowChars = 32 << 20;

    private const int MaxWordChars = 256;

    private readonly StringBuilder _token = new();
    private int _next = text.Read();
    private int _line = 1;

    /// <summary>The kinds of token.</summary>
    public enum Token
    {
        /// <summary>The end of the dump.</summary>
        End,

        /// <summary>A keyword, a number or a name without quotes.</summary>
        Word,

        /// <summary>A name in double quotes or backticks.</summary>
        Name,

        /// <summary>A string.</summary>
        Text,

        /// <summary>Any other character.</summary>
        Symbol,
    }

    /// <summary>The kind of the current token.</summary>
    public Token Kind { get; private set; }

    /// <summary>Whether a backslash in a string starts an escape, as in MySQL.</summary>
    public bool HasEscapes { get; set; }

    /// <summary>Whether the current token is a name in backticks.</summary>
    public bool HasBackticks { get; private set; }

    /// <summary>Whether the content of long tokens is dropped, so that an unused table may have values of any size.</summary>
    public bool IsSkipping { get; set; }

    /// <summary>The character that a backslash and a letter stand for.</summary>
    public static char Unescape(char letter) =>
        "0bfnrtvZ".IndexOf(letter, StringComparison.Ordinal) is >= 0 and var index ? "\0\b\f\n\r\t\v\u001a"[index] : letter;

    /// <summary>Whether the current token is this symbol.</summary>
    public bool Is(char symbol) => Kind == Token.Symbol && _token[0] == symbol;

    /// <summary>Whether the current token is this keyword, in any case.</summary>
    public bool Is(string keyword) =>
        Kind == Token.Word && _token.Length == keyword.Length && keyword.Equals(_token.ToString(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the current token without its quotes, and moves on.</summary>
    public string Take()
    {
        string value = Kind == Token.End ? throw CutOff() : _token.ToString();
        Next();
        return value;
    }

    /// <summary>Moves to the next token.</summary>
    public void Next()
    {
        int first = SkipBlanks();
        _token.Clear();
        HasBackticks = first == '`';
        if (first == '\'' || (first is 'E' or 'e' && _next == '\''))
        {
            Kind = Token.Text;
            ReadQuoted((char)(first == '\'' ? first : Read()), HasEscapes || first != '\'');
        }
        else if (first is '"' or '`')
        {
            Kind = Token.Name;
            ReadQuoted((char)first, hasEscapes: false);
        }
        else if (first == '$' && !HasEscapes)
        {
            Kind = Token.Word;
            SkipFunctionBody();
        }
        else
        {
            Kind =
                first < 0 ? Token.End
                : IsWordPart(first) ? Token.Word
                : Token.Symbol;
            _token.Append((char)first);
            while (
                Kind == Token.Word
                && (
                    IsWordPart(_next)
                    || (char.IsAsciiDigit((char)first) && (_next == '.' || (_next is '+' or '-' && _token[^1] is 'e' or 'E')))
                )
            )
            {
                Append((char)Read());
            }
        }
    }

    /// <summary>The rest of the line after the current token.</summary>
    public string ReadLine()
    {
        _token.Clear();
        for (int sign = ReadMore(); sign != '\n'; sign = _next < 0 ? '\n' : Read())
        {
            Append((char)sign);
        }

        return _token.ToString().TrimEnd('\r');
    }

    /// <summary>The error for the current position.</summary>
    public InvalidDataException Error(string what) => Kind == Token.End ? CutOff() : new($"Line {_line} of the SQL dump {what}.");

    /// <summary>The error for a dump without its end.</summary>
    public static InvalidDataException CutOff() => new($"It is an SQL dump that is cut off. {FileKinds.CopyAgain}");

    private static bool IsWordPart(int sign) => sign >= 0 && (char.IsLetterOrDigit((char)sign) || sign == '_');

    private int Read()
    {
        int sign = _next;
        _next = text.Read();
        _line += sign == '\n' ? 1 : 0;
        return sign;
    }

    private int ReadMore() => _next < 0 ? throw CutOff() : Read();

    private void Append(char sign)
    {
        if (!IsSkipping || _token.Length < MaxWordChars)
        {
            _token.Append(_token.Length < MaxRowChars ? sign : throw Error($"has a row of more than {MaxRowChars >> 20} MiB"));
        }
    }

    // Returns the first character of the next token.
    private int SkipBlanks()
    {
        while (true)
        {
            int sign = Read();
            if ((sign, _next) is ('-', '-') or ('/', '*'))
            {
                SkipComment(isLine: Read() == '-');
            }
            else if (sign < 0 || !char.IsWhiteSpace((char)sign))
            {
                return sign;
            }
        }
    }

    private void SkipComment(bool isLine)
    {
        _token.Clear();
        while (!isLine || _next is not ('\n' or < 0))
        {
            int sign = ReadMore();
            if (!isLine && (sign, _next) is ('*', '/'))
            {
                Read();
                break;
            }

            _token.Append((char)sign, _token.Length < MaxWordChars ? 1 : 0);
        }

        onComment(_token.ToString());
    }

    private void ReadQuoted(char quote, bool hasEscapes)
    {
        for (char sign = (char)ReadMore(); sign != quote || _next == quote; sign = (char)ReadMore())
        {
            Append(
                sign == quote ? (char)Read()
                : sign == '\\' && hasEscapes ? Unescape((char)ReadMore())
                : sign
            );
        }
    }

    // PostgreSQL quotes the body of a function, which has statements of its own, as $tag$ ... $tag$.
    private void SkipFunctionBody()
    {
        string tag = ReadTag();
        if (_next == '$')
        {
            Read();
            while (ReadMore() != '$' || ReadTag() != tag || _next != '$')
            {
                // The body is not needed.
            }

            Read();
        }

        string ReadTag()
        {
            _token.Clear();
            while (IsWordPart(_next))
            {
                Append((char)Read());
            }

            return _token.ToString();
        }
    }
}
