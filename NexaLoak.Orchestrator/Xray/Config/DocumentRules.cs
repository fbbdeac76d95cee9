using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>What a document must not hold: names that nexaloak gives, and private keys, which are not for the log that all nodes keep.</summary>
internal sealed partial class DocumentRules(string source, string text, JsonLines lines)
{
    /// <summary>How the tags begin that nexaloak adds.</summary>
    public const string OwnTags = "nexaloak-";

    /// <summary>The key under which an engine's config keeps the clients that stand for the fleet's users.</summary>
    public const string SeatsKey = "nexaloakUsers";

    // Keys of V2Ray 4 that both engines have taken leave of.
    private static readonly Dictionary<string, string> Outdated = new(StringComparer.OrdinalIgnoreCase)
    {
        ["inbound"] = "inbounds", ["inboundDetour"] = "inbounds", ["outbound"] = "outbounds", ["outboundDetour"] = "outbounds",
    };

    private static readonly HashSet<string> Tags = new(StringComparer.OrdinalIgnoreCase) { "tag", "inboundTag", "outboundTag", "balancerTag", "fallbackTag", "dialerProxy" };

    /// <summary>Checks the whole document.</summary>
    /// <exception cref="OperatorException">It breaks a rule.</exception>
    public void Check(JsonElement root)
    {
        if (root.ValueKind is not JsonValueKind.Object)
        {
            throw Error("$", "an object is expected. Write { … } around the configuration.");
        }

        int key = text.IndexOf("PRIVATE KEY-----", StringComparison.Ordinal);
        if (key >= 0)
        {
            int line = text.AsSpan(0, key).Count('\n') + 1;
            throw new OperatorException(Message.Of("config_syntax", $"{source} line {line:line}: {KeyInDocument:error}"));
        }

        CheckObject(root, "$");
        CheckParts(root);
        FleetOptions.Check(JsonObject.Create(root, OperatorDocument.Keys)!, Error);
    }

    private const string KeyInDocument =
        "a private key must be the whole value of its setting, so that it can be sealed. Write only the key there, and none in a comment.";

    private static string Unknown(string name) => $"'${{{name}}}' is not known. {Placeholders.Rule}";

    private void CheckParts(JsonElement root)
    {
        foreach (JsonProperty part in root.EnumerateObject())
        {
            string path = $"$.{part.Name}";
            if (Outdated.TryGetValue(part.Name, out string? today))
            {
                throw Error(path, $"this key is outdated. Move its content to the list {today}.");
            }

            bool isList = part.Name.ToUpperInvariant() is "INBOUNDS" or "OUTBOUNDS";
            if (isList && (part.Value.ValueKind is not JsonValueKind.Array || part.Value.EnumerateArray().Any(item => item.ValueKind is not JsonValueKind.Object)))
            {
                throw Error(path, "a list of objects is expected. Write [ { … } ].");
            }

            if (part.Name.ToUpperInvariant() is "ROUTING" or "DNS" && part.Value.ValueKind is not JsonValueKind.Object)
            {
                throw Error(path, "an object is expected. Write { … }.");
            }
        }

        if (!root.EnumerateObject().Any(part => part.Name.Equals("inbounds", StringComparison.OrdinalIgnoreCase) && part.Value.GetArrayLength() > 0))
        {
            throw Error("$", "there are no inbounds, so no client could connect. Add one.");
        }
    }

    private void CheckObject(JsonElement fields, string path)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty field in fields.EnumerateObject())
        {
            string at = $"{path}.{field.Name}";
            if (!seen.Add(field.Name))
            {
                throw Error(at, "this key appears twice. Remove one.");
            }

            if (field.Name.Equals(SeatsKey, StringComparison.OrdinalIgnoreCase))
            {
                throw Error(at, "this key is reserved for nexaloak. Remove it, or start from 'nexaloak vpn show --template'.");
            }

            if (Tags.Contains(field.Name) && Texts(field.Value).Any(tag => tag.StartsWith(OwnTags, StringComparison.OrdinalIgnoreCase)))
            {
                throw Error(at, $"tags that begin with {OwnTags} are reserved for nexaloak. Choose another.");
            }

            if (field.Name.Equals("email", StringComparison.OrdinalIgnoreCase) && Texts(field.Value).Any(email => email.StartsWith(FleetUsers.LabelPrefix, StringComparison.OrdinalIgnoreCase)))
            {
                throw Error(at, $"names that begin with {FleetUsers.LabelPrefix} are reserved for the fleet's users. Choose another.");
            }

            bool isRealityKey = at.EndsWith(".realitySettings.privateKey", StringComparison.OrdinalIgnoreCase);
            if (isRealityKey && field.Value.ValueKind is JsonValueKind.String && field.Value.ValueEquals("${reality}"))
            {
                continue;
            }

            if (PrivateValues.IsKey(field.Name, path) && !Texts(field.Value).All(HasNoKey))
            {
                throw Error(at, KeyInDocument);
            }

            if (field.Name.Equals("users", StringComparison.OrdinalIgnoreCase)
                && fields.EnumerateObject().Any(other => other.Name.Equals("clients", StringComparison.OrdinalIgnoreCase))
                && Placeholders.In(field.Value.GetRawText()).Any(name => Placeholders.GroupIn(name) is not null))
            {
                throw Error(at, "Xray ignores this list because there is also \"clients\". Keep only one of them.");
            }

            CheckValue(field.Value, at);
        }
    }

    private void CheckValue(JsonElement value, string path)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                CheckObject(value, path);
                break;
            case JsonValueKind.Array:
                int index = 0;
                foreach (JsonElement item in value.EnumerateArray())
                {
                    CheckValue(item, $"{path}[{index++}]");
                }

                break;
            case JsonValueKind.String when Placeholders.In(value.GetString()!).FirstOrDefault(name => !Placeholders.IsKnown(name)) is { } unknown:
                throw Error(path, Unknown(unknown));
            case JsonValueKind.String when Placeholders.In(value.GetString()!).Contains(Placeholders.Reality):
                throw Error(path, "${reality} is a private key. Write it only as the whole value of realitySettings.privateKey.");
            case JsonValueKind.String when Placeholders.In(value.GetString()!).FirstOrDefault(name => Placeholders.GroupIn(name) is not null) is { } user
                && (value.GetString() != $"${{{user}}}" || !Client().IsMatch(path)):
                throw Error(
                    path,
                    $"${{{user}}} stands for the fleet's users. Write it only as the whole id, password or auth of an inbound's client, "
                        + "or as a \"user\" of a routing rule.");
        }
    }

    private static bool HasNoKey(string value) =>
        value is "" or "none" || Placeholders.IsContentOfFile(value) || Placeholders.IsSealed(Placeholders.Whole(value));

    private static IEnumerable<string> Texts(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Array => value.EnumerateArray().Where(item => item.ValueKind is JsonValueKind.String).Select(item => item.GetString()!),
        _ => [],
    };

    [GeneratedRegex(
        @"\A\$\.(inbounds\[\d+\]\.settings\.(clients|users)\[\d+\]\.(id|password|auth)|routing\.rules\[\d+\]\.user(\[\d+\])?)\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Client();

    private OperatorException Error(string path, string causeAndRemedy) =>
        new(Message.Of("config_setting", $"{source} line {lines.Find(path):line}, {path:path}: {causeAndRemedy:error}"));
}
