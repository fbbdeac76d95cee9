using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Membership.Locations;

/// <summary>Reads a server's title as people type or paste it.</summary>
internal static class TypedTitle
{
    /// <summary>The title without invisible differences, which would split a location in two; empty for a blank one.</summary>
    /// <exception cref="OperatorException">It is too long, or is not one line of text.</exception>
    public static string Parse(string typed)
    {
        string line = string.Concat(typed.Where(sign => !IsLayoutMark(sign))).Trim();
        if (line.Any(sign => char.IsControl(sign) || sign is '\u2028' or '\u2029' or '\ufffe' or '\uffff'))
        {
            throw OperatorException.Invalid(
                Message.Of("title_not_text", $"The title contains a line break or a control character. Type it as one line of text.")
            );
        }

        string title = string.Join(' ', line.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries));
        if (title.Length > FleetLimits.ServerTitleLength)
        {
            throw OperatorException.Invalid(
                Message.Of(
                    "title_too_long",
                    $"The title is too long. Shorten it to {FleetLimits.ServerTitleLength:max} characters; an emoji counts as two or more."
                )
            );
        }

        return title.EnumerateRunes().Any(IsVisible) ? title : "";
    }

    // Direction marks would also reorder the text around the title. The joiners stay, because Persian and emoji need them.
    private static bool IsLayoutMark(char sign) =>
        char.GetUnicodeCategory(sign) is UnicodeCategory.Format && sign is not ('\u200c' or '\u200d');

    private static bool IsVisible(Rune rune) =>
        Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Format or UnicodeCategory.SpaceSeparator or UnicodeCategory.NonSpacingMark);
}
