using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Countries;

namespace NexaLoak.Orchestrator.Features.Membership.Locations;

/// <summary>Reads a country as people type it: a code, an English name or a flag.</summary>
internal static class TypedCountry
{
    private static readonly (string Name, string Code)[] Aliases =
    [
        ("UK", "gb"),
        ("Great Britain", "gb"),
        ("England", "gb"),
        ("USA", "us"),
        ("United States of America", "us"),
        ("UAE", "ae"),
        ("Holland", "nl"),
        ("The Netherlands", "nl"),
        ("Turkey", "tr"),
        ("Turkiye", "tr"),
        ("Czech Republic", "cz"),
        ("Korea", "kr"),
    ];

    private static readonly Dictionary<string, string> CodesByKey = EnglishCountryNames
        .ByCode.Keys.SelectMany(
            code => new[] { code, CountryCodes.NameOf(code), CountryCodes.FlagOf(code) },
            (code, name) => (Name: name, Code: code)
        )
        .Concat(Aliases)
        .ToDictionary(one => KeyOf(one.Name), one => one.Code, StringComparer.OrdinalIgnoreCase);

    /// <summary>The lower-case code; empty for blank input. Regions are refused, because FRA may mean France or Frankfurt.</summary>
    /// <exception cref="OperatorException">It names no country.</exception>
    public static string Parse(string typed) =>
        string.IsNullOrWhiteSpace(typed)
            ? ""
            : CodesByKey.GetValueOrDefault(KeyOf(typed))
                ?? throw OperatorException.Invalid(
                    Message.Of(
                        "not_country",
                        $"'{RequestBinder.Quote(typed):text}' is not a known country. Use a two-letter code such as DE, "
                            + $"an English name or a flag."
                    )
                );

    private static string KeyOf(string text) =>
        string.Concat(text.EnumerateRunes().Where(rune => Rune.IsLetterOrDigit(rune) || Rune.IsSymbol(rune)));
}
