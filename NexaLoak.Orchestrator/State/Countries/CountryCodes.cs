namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>Which country a server stands in, by what its operator or its provider calls the place. All nodes have the same answers: what is added belongs to a new version of the protocol.</summary>
internal static class CountryCodes
{
    private const int RegionalIndicatorA = 0x1F1E6;
    private const int CodeLength = 2;

    // Regions of the providers that the fleet rents from. Those of DigitalOcean have a number at the end.
    private static readonly Dictionary<string, string> Regions = new(StringComparer.Ordinal)
    {
        ["fsn"] = "de", ["nbg"] = "de", ["hel"] = "fi", ["ash"] = "us", ["hil"] = "us", ["sin"] = "sg",
        ["nyc"] = "us", ["sfo"] = "us", ["ams"] = "nl", ["sgp"] = "sg", ["lon"] = "gb", ["fra"] = "de", ["tor"] = "ca", ["blr"] = "in", ["syd"] = "au", ["atl"] = "us",
        ["ewr"] = "us", ["ord"] = "us", ["dfw"] = "us", ["sea"] = "us", ["lax"] = "us", ["sjc"] = "us", ["mia"] = "us", ["hnl"] = "us", ["yto"] = "ca", ["mex"] = "mx", ["sao"] = "br", ["scl"] = "cl",
        ["lhr"] = "gb", ["man"] = "gb", ["cdg"] = "fr", ["mad"] = "es", ["sto"] = "se", ["waw"] = "pl", ["tlv"] = "il", ["jnb"] = "za",
        ["nrt"] = "jp", ["itm"] = "jp", ["icn"] = "kr", ["bom"] = "in", ["del"] = "in", ["mel"] = "au",
    };

    /// <summary>True for two lower-case letters.</summary>
    public static bool IsCode(string text) => text.Length == CodeLength && text.All(char.IsAsciiLetterLower);

    /// <summary>The code of a country; empty for a place that is not known.</summary>
    public static string Of(string place)
    {
        string name = Stem(place);
        return IsCode(name) ? name : Regions.GetValueOrDefault(name, "");
    }

    /// <summary>Like <see cref="Of"/>, but gb for uk, which people often write instead.</summary>
    public static string IsoCodeOf(string place) => Of(place) is not "uk" and var code ? code : "gb";

    /// <summary>The English name for a country code or a region; empty if it is unknown.</summary>
    public static string NameOf(string code) => EnglishCountryNames.ByCode.GetValueOrDefault(IsoCodeOf(code), "");

    /// <summary>The flag emoji for a country code or a region; empty if it is unknown.</summary>
    public static string FlagOf(string code) => NameOf(code).Length == 0
        ? ""
        : string.Concat(IsoCodeOf(code).Select(letter => char.ConvertFromUtf32(RegionalIndicatorA + letter - 'a')));

    /// <summary>Whether two codes or regions are known to be in one country.</summary>
    public static bool IsSameCountry(string one, string other) => IsoCodeOf(one) is { Length: > 0 } code && code == IsoCodeOf(other);

    /// <summary>Whether two regions are known to be in one city, such as fra and fra1.</summary>
    public static bool IsSameCity(string one, string other) => Regions.ContainsKey(Stem(one)) && Stem(one) == Stem(other);

    private static string Stem(string place) => place.Trim().ToLowerInvariant().TrimEnd('0', '1', '2', '3', '4', '5', '6', '7', '8', '9');
}
