using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>A user's name and the time and data that follow it in a chat, as in <c>mary 30d 50GB</c>.</summary>
/// <param name="Name">The name. It may contain spaces.</param>
/// <param name="Terms">The text after it; empty for none.</param>
internal readonly record struct NameWithTerms(string Name, string Terms)
{
    // "30 days 50 GB"
    private const int MaxTermWords = 4;

    // A larger number, such as a phone's, is no term.
    private const int MaxAmount = 10_000;

    private static readonly char[] Quotes = ['"', '“', '”', '«', '»'];

    /// <summary>Splits a text. A name in quotes is taken as it is.</summary>
    /// <param name="text">The text.</param>
    /// <param name="mayEndInNumber">Whether a name without terms may end in a number, which could be a term without its unit.</param>
    /// <exception cref="OperatorException">Part of the name looks like a term.</exception>
    public static NameWithTerms Read(string text, bool mayEndInNumber = true)
    {
        if (text.Split(Quotes) is ["", var quoted, var rest])
        {
            return new NameWithTerms(quoted, rest.Trim());
        }

        string[] words = text.Split(' ');
        int count = Math.Max(1, words.Length - MaxTermWords);
        while (count < words.Length && TypedExtension.Read(string.Join(' ', words[count..])) is null)
        {
            count++;
        }

        // In "mary 30 50GB" the number is more likely a duration without a unit than a part of the name.
        bool isAmbiguous =
            Enumerable.Range(1, count - 1).Any(i => IsTerm(words[i]) || IsTerm($"{words[i - 1]} {words[i]}"))
            || (count > 1 && (count < words.Length || !mayEndInNumber) && TypedText.ReadQuantity(words[count - 1]) is (< MaxAmount, ""));
        return isAmbiguous
            ? throw OperatorException.Invalid(
                "It is unclear where the name ends. Give one duration and one size with units, as in: mary 30d 50GB. "
                    + "Put a name with numbers in quotes, as in: \"room 101\" 30d."
            )
            : new NameWithTerms(string.Join(' ', words[..count]), string.Join(' ', words[count..]));
    }

    private static bool IsTerm(string text) => TypedExtension.Read(text) is not null || TypedText.ReadQuantity(text) is (_, "m");
}
