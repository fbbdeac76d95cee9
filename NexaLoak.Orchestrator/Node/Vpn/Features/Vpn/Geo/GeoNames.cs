using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Vpn.Documents;

namespace NexaLoak.Orchestrator.Features.Vpn.Geo;

/// <summary>Finds the geo files that a VPN config names.</summary>
internal static partial class GeoNames
{
    /// <summary>Whether every official release of an engine has the file.</summary>
    public static bool IsStandard(string name) => name is "geoip.dat" or "geosite.dat";

    /// <summary>The files of its routing rules, DNS settings, outbounds and sniffing exceptions, in alphabetical order.</summary>
    public static string[] In(JsonObject root) =>
        [
            .. Reference()
                .Matches(root.ToJsonString())
                .Select(match => match.Groups["file"].Success ? match.Groups["file"].Value : $"{match.Groups["kind"]}.dat")
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>The same for the text of a new config.</summary>
    /// <exception cref="OperatorException">It is invalid. The message begins with <paramref name="source"/>.</exception>
    public static string[] In(string config, string source) => In(OperatorDocument.ParseNew(new SealedText(config).Text, source).ToJson());

    // A list may also be one string with commas, and "hosts" has these as keys.
    [GeneratedRegex("""[",]!*(?:(?<kind>geoip|geosite)|ext(?:-ip|-domain|-site)?:(?<file>[^":]+)):""")]
    private static partial Regex Reference();
}
