using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// Finds the settings of a VPN config that name a file or a Unix socket. The engine gets access to what its config names, so with one of
/// them it can read the node's keys or write its files.
/// </summary>
internal static partial class LocalResources
{
    /// <summary>The JSON path of the first such setting that the current config does not have; <c>null</c> for none.</summary>
    /// <exception cref="OperatorException">The new config is invalid.</exception>
    public static string? FindAdded(string current, string next)
    {
        HashSet<(string, string)> known = current.Length == 0 ? [] : [.. In(Parse(current)).Select(Identify)];
        return In(Parse(next)).FirstOrDefault(value => !known.Contains(Identify(value)))?.GetPath();
    }

    /// <summary>The files that each server must have before it can run a config.</summary>
    public static IEnumerable<string> RequiredFiles(JsonObject root) =>
        In(root)
            .Select(Identify)
            .SelectMany(found =>
                Certificate().IsMatch(found.Setting)
                    ? [found.Value]
                    : Placeholders.In(found.Value).Select(name => $"${{{name}}}").Where(Placeholders.IsContentOfFile)
            )
            .Distinct();

    private static JsonObject Parse(string text) =>
        OperatorException.Validate(() => OperatorDocument.Parse(new SealedText(text).Text, "the VPN config")).ToJson();

    // Inbounds may be reordered.
    private static (string Setting, string Value) Identify(JsonNode value) => (Index().Replace(value.GetPath(), ""), value.ToString());

    private static IEnumerable<JsonNode> In(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => In(field.Value)),
            JsonArray items => items.SelectMany(In),
            JsonValue value when value.TryGetValue(out string? text) && IsLocal(Identify(value).Setting, text) => [value],
            _ => [],
        };

    // Engines gain settings, so any text with a slash counts, unless it is known to be something else.
    private static bool IsLocal(string setting, string text) =>
        Placeholders.In(text).Any(name => name == "folder" || name.StartsWith(Placeholders.FilePrefix, StringComparison.Ordinal))
        || (text.Contains("${tls}", StringComparison.Ordinal) && !Certificate().IsMatch(setting))
        || (FileSetting().IsMatch(setting) && text is not ("" or "none" or "${tls}"))
        || $"{setting}={text}".EndsWith(".masquerade.type=file", StringComparison.OrdinalIgnoreCase)
        || (Socket().IsMatch(text) && !PresetSocket().IsMatch(text) && !NoFile().IsMatch(setting) && !UserName().IsMatch(setting))
        || (
            text.Contains('/', StringComparison.Ordinal)
            && !NoFile().IsMatch(setting)
            && !Url().IsMatch(text)
            && !IPNetwork.TryParse(text, out _)
        );

    // An abstract socket has no slash, and neither has a relative path whose network is "unix".
    [GeneratedRegex(@"\A\s*[@\x00]|(\A|,)\s*unix(gram|packet|-abstract)?\s*([:,]|\z)", RegexOptions.IgnoreCase)]
    private static partial Regex Socket();

    // These connect a preset's own inbounds.
    [GeneratedRegex(@"\A@(xhttp|tls|tls-reserve)-\$\{node\}-\$\{port\}\z")]
    private static partial Regex PresetSocket();

    [GeneratedRegex(@"\.(email|user)\z", RegexOptions.IgnoreCase)]
    private static partial Regex UserName();

    [GeneratedRegex(@"\[\d+\]")]
    private static partial Regex Index();

    [GeneratedRegex(@"\.certificates\.(certificate|key)File\z", RegexOptions.IgnoreCase)]
    private static partial Regex Certificate();

    [GeneratedRegex(@"\A\$\.(log\.(access|error)|env|geodata)|\.(masterKeyLog|dsSettings\.path|dir)\z|File\z", RegexOptions.IgnoreCase)]
    private static partial Regex FileSetting();

    [GeneratedRegex(
        @"\.((ws|xhttp|splithttp|httpupgrade|http)Settings|fallbacks|request)\.path\z"
            + @"|\A\$\.inbounds\.nexaloak\.paths\.(path|title)\z|\.certificates\.nexaloak\.source\z"
            + @"|\.(password|publicKey|certificate|html|spiderX|serviceName|alpn|domains?)\z|\.headers(\.[\w-]+|\['[\w-]+'\])\z",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex NoFile();

    [GeneratedRegex(@"\A(https?|h2c|tcp|quic)(\+local)?://[\w\[]")]
    private static partial Regex Url();
}
