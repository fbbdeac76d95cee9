using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// What differs from server to server stands in a document as <c>${…}</c> in a string, which keeps it JSON. A string that is nothing but <c>${port}</c> becomes a number.
/// </summary>
internal static partial class Placeholders
{
    /// <summary>Where a node puts the content of one of its own files: <c>${file:NAME}</c>.</summary>
    public const string FilePrefix = "file:";

    /// <summary>A private value that the fleet has taken out of the config: <c>${sealed:ID}</c>.</summary>
    public const string SealedPrefix = "sealed:";

    /// <summary>Where a node names a file with the certificate and the key of the service's domain: <c>${tls}</c>.</summary>
    public const string Tls = "tls";

    /// <summary>The fleet's REALITY private key: <c>${reality}</c>.</summary>
    public const string Reality = "reality";

    /// <summary>The node's own site, as the target of REALITY or of a fallback: <c>${site}</c>.</summary>
    public const string Site = "site";

    /// <summary>The fleet's main name, and all of its names as an item of REALITY's <c>serverNames</c>: <c>${domain}</c>.</summary>
    public const string Domain = "domain";

    /// <summary>The names that can be used, for messages.</summary>
    public const string Rule =
        "Use ${node}, ${address}, ${port}, ${domain}, ${folder}, ${tls}, ${reality}, ${site}, ${user}, ${user:GROUP} or ${file:NAME}.";

    private const int MaxFilledLength = 4 << 20;
    private const string DomainItem = "${" + Domain + "}";
    private const string User = "user";

    private const string UserPrefix = "user:";
    private const string Port = "port";

    /// <summary>The names of the placeholders in a string.</summary>
    public static IEnumerable<string> In(string text) => Placeholder().Matches(text).Select(match => match.Groups[1].Value);

    /// <summary>Whether a name is one that <see cref="Rule"/> lists.</summary>
    public static bool IsKnown(string name) =>
        name is "node" or "address" or Port or "folder" or Tls or Site or Domain or Reality || IsSealed(name)
        || GroupIn(name) is not null || (name.StartsWith(FilePrefix, StringComparison.Ordinal) && IsFile(name));

    /// <summary>
    /// The group whose users a name stands for, each as the id or the password of an inbound's client: <c>${user:GROUP}</c>. Empty for that of all users, <c>${user}</c>, and <c>null</c> for another
    /// name.
    /// </summary>
    public static string? GroupIn(string name) => name == User ? ""
        : name.StartsWith(UserPrefix, StringComparison.Ordinal) && name[UserPrefix.Length..] is var group
            && FleetRules.IsName(group is [FleetUser.Outside, .. var other] ? other : group) ? group
        : null;

    /// <summary>Whether a name has the <see cref="SealedPrefix"/>.</summary>
    public static bool IsSealed(string name) => name.StartsWith(SealedPrefix, StringComparison.Ordinal);

    /// <summary>The name of the placeholder that is the whole of a string; empty if there is none.</summary>
    public static string Whole(string text) => In(text).FirstOrDefault(name => text == $"${{{name}}}") ?? "";

    /// <summary>True for a string that is the content of a file, and nothing else.</summary>
    public static bool IsContentOfFile(string text) => IsFile(Whole(text));

    /// <summary>Puts values in the place of all placeholders below a node.</summary>
    /// <param name="node">An object or array.</param>
    /// <param name="value">Gives the value for a name.</param>
    /// <exception cref="OperatorException">The values are too large together.</exception>
    public static void Fill(JsonNode node, Func<string, string> value)
    {
        int left = MaxFilledLength;
        FillChildren(node, name => value(name) is var text && (left -= text.Length) >= 0
            ? text
            : throw new OperatorException(
                $"The placeholders of the VPN config expand to more than {MaxFilledLength >> 20} MiB. Include fewer or smaller files."));
    }

    /// <summary>Completes REALITY's <c>serverNames</c>: with the SNIs of its paths, and with all names for <c>${domain}</c>.</summary>
    public static void ExpandServerNames(JsonObject root, IReadOnlyList<string> names)
    {
        PathNames.AddToReality(root);
        foreach (JsonObject reality in root.Inbounds.Select(inbound => inbound.Reality).OfType<JsonObject>())
        {
            if (reality.List("serverNames") is { } listed && listed.Contains(DomainItem))
            {
                reality["serverNames"] = listed.SelectMany(name => name == DomainItem ? names : [name]).ToJson();
            }
        }
    }

    private static void FillChildren(JsonNode node, Func<string, string> value)
    {
        switch (node)
        {
            case JsonObject fields:
                foreach ((string key, JsonNode? child) in fields.ToList())
                {
                    Fill(child, filled => fields[key] = filled, value);
                }

                break;
            case JsonArray items:
                for (int i = 0; i < items.Count; i++)
                {
                    int at = i;
                    Fill(items[i], filled => items[at] = filled, value);
                }

                break;
        }
    }

    private static void Fill(JsonNode? child, Action<JsonNode> replace, Func<string, string> value)
    {
        if (child is JsonObject or JsonArray)
        {
            FillChildren(child, value);
        }
        else if (child is JsonValue text && text.TryGetValue(out string? before) && before.Contains("${", StringComparison.Ordinal))
        {
            replace(before == $"${{{Port}}}"
                ? int.Parse(value(Port), CultureInfo.InvariantCulture)
                : Placeholder().Replace(before, match => value(match.Groups[1].Value)));
        }
    }

    // No way leads out of the folder.
    private static bool IsFile(string name) => FileName().IsMatch(name) && !name.Contains("..", StringComparison.Ordinal);

    [GeneratedRegex(@"\$\{([^{}]*)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\Afile:[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*\z")]
    private static partial Regex FileName();
}
