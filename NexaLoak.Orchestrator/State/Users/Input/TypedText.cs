using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Users.Input;

/// <summary>What the parsers for typed sizes, durations and dates share.</summary>
internal static class TypedText
{
    private const int MaxLength = 100;
    private const char ArabicDecimalSeparator = '\u066B';
    private const char ArabicComma = '\u060C';

    /// <summary>The text in lower case, with ASCII digits and without invisible marks; empty if it is too long to be a value.</summary>
    public static string Normalize(string typed) =>
        typed.Length > MaxLength ? "" : UserNames.Fold(typed).Replace(ArabicDecimalSeparator, '.').Replace(ArabicComma, ',');

    /// <summary>The text after a leading plus sign; <c>null</c> if there is none.</summary>
    public static string? AfterPlus(string typed) => Normalize(typed) is ['+', .. var rest] ? rest : null;

    /// <summary>Whether the text turns a limit off.</summary>
    public static bool IsNone(string typed) => Normalize(typed) is "never" or "none" or "unlimited" or "∞";

    /// <summary>Splits "1,5 GB" into 1.5 and "gb"; <c>null</c> if the text does not begin with an unambiguous number.</summary>
    public static (double Number, string Unit)? ReadQuantity(string typed)
    {
        string text = Normalize(typed);
        string digits = string.Concat(text.TakeWhile(sign => char.IsAsciiDigit(sign) || sign is '.' or ','));

        // 1,500 is fifteen hundred in English, and one and a half in Russian.
        return
            digits is not [not '0', .., ',', _, _, _]
            && double.TryParse(digits.Replace(',', '.'), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number)
            ? (number, text[digits.Length..].Trim())
            : null;
    }

    /// <summary>Whether a normalized word is in a list of words that are separated by spaces.</summary>
    public static bool IsOneOf(string word, string words) => UserNames.Fold(words).Split(' ').Contains(word);
}
