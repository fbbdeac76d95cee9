using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Finds the geo files that a VPN config names, and records them in an engine's config.</summary>
internal static partial class GeoNames
{
    // The engines ignore unknown keys.
    private const string Marker = "nexaloakFiles";

    private static readonly string[] Variables = ["XRAY_LOCATION_ASSET", "xray.location.asset"];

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

    /// <summary>The directories that a config itself sets for its geo files.</summary>
    public static IEnumerable<string> ConfiguredIn(JsonObject root) =>
        root["env"] is JsonObject environment ? Variables.Select(environment.Text).OfType<string>() : [];

    /// <summary>Records the files in an engine's config, in place of a directory that only some servers have.</summary>
    public static void Mark(JsonObject root, IReadOnlyCollection<GeoFile> files)
    {
        root.Remove(Marker);
        if (files.Count > 0)
        {
            root[Marker] = new JsonObject(files.Select(file => KeyValuePair.Create(file.Name, (JsonNode?)file.Hash)));
            Array.ForEach(Variables, variable => (root["env"] as JsonObject)?.Remove(variable));
        }
    }

    /// <summary>The hashes that <see cref="Mark"/> has recorded, by file name.</summary>
    public static Dictionary<string, string> MarkedIn(string configuration) =>
        configuration.Contains($"\"{Marker}\"", StringComparison.Ordinal)
            ? (UserLists.Read(configuration)[Marker] as JsonObject ?? []).ToDictionary(file => file.Key, file => $"{file.Value}")
            : [];

    // A list may also be one string with commas, and "hosts" has these as keys.
    [GeneratedRegex("""[",]!*(?:(?<kind>geoip|geosite)|ext(?:-ip|-domain|-site)?:(?<file>[^":]+)):""")]
    private static partial Regex Reference();
}
