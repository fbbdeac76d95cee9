using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Vpn.Documents;

/// <summary>Our own settings in a VPN config: the key <c>nexaloak</c>, at the top level or in an inbound. No engine sees them.</summary>
internal static class FleetOptions
{
    /// <summary>The key.</summary>
    public const string Key = "nexaloak";

    /// <summary>One setting of the config or of an inbound; <c>null</c> if it is absent.</summary>
    public static JsonNode? Find(JsonObject owner, string name) => (owner[Key] as JsonObject)?[name];

    /// <summary>Whether apps are to use an inbound only when the others fail.</summary>
    public static bool IsReserve(JsonObject inbound) =>
        Find(inbound, "reserve") is JsonValue value && value.TryGetValue(out bool isReserve) && isReserve;

    /// <summary>The failover mode of a validated config.</summary>
    public static FailoverMode FailoverOf(JsonObject root) =>
        (string?)Find(root, "failover") == "fast" ? FailoverMode.Fast : FailoverMode.Economical;

    /// <summary>Removes all of them.</summary>
    public static void Remove(JsonObject root)
    {
        root.Remove(Key);
        foreach (JsonObject inbound in root.Items("inbounds").OfType<JsonObject>())
        {
            inbound.Remove(Key);
        }
    }

    /// <summary>Validates all of them.</summary>
    /// <param name="root">The config, with its placeholders.</param>
    /// <param name="error">Creates the exception for a JSON path and a message.</param>
    public static void Check(JsonObject root, Func<string, string, OperatorException> error)
    {
        Fields(root, Key, ["direct", "failover", "site"]);
        if (root[Key] is JsonObject options)
        {
            Fields(options, "site", ["port", "listen", "decoy", "html"]);
            Text(options["failover"], text => text is "economical" or "fast", "\"economical\" or \"fast\"");
            Value(options["site"]?["port"], IsPort, "a port from 1 to 65535");
            Value(
                options["direct"],
                node => node is JsonArray { Count: <= DirectSites.MaxCount } list && !list.Contains(null),
                $"a list of at most {DirectSites.MaxCount} strings"
            );
            foreach (JsonNode? entry in options["direct"] as JsonArray ?? [])
            {
                Text(entry, DirectSites.IsValid, "a domain (example.com), a suffix (.ir), an address or a network (203.0.113.0/24)");
            }
        }

        foreach (JsonObject inbound in root.Items("inbounds").OfType<JsonObject>())
        {
            Fields(inbound, Key, ["public", "reserve", "site"]);
            if (inbound[Key] is JsonObject own)
            {
                foreach (string name in (string[])["reserve", "site"])
                {
                    Value(own[name], node => node is JsonValue value && value.TryGetValue(out bool _), "true or false");
                }

                Fields(own, "public", ["address", "port", "security", "serverName", "host"]);
                JsonNode? endpoint = own["public"];
                Value(endpoint?["port"], node => IsPort(node) || node.ToString() == "${port}", "a port from 1 to 65535");
                Text(endpoint?["security"], text => text is "tls" or "none", "\"tls\" or \"none\"");
                foreach (string name in (string[])["address", "serverName", "host"])
                {
                    Text(endpoint?[name], IsHost, "a host name or an address, without a scheme or a port");
                }
            }
        }

        void Fields(JsonObject owner, string name, string[] known)
        {
            Value(owner[name], node => node is JsonObject, "an object");
            foreach ((string key, _) in owner[name] as JsonObject ?? [])
            {
                if (!known.Contains(key, StringComparer.OrdinalIgnoreCase))
                {
                    throw error($"{owner[name]!.GetPath()}.{key}", $"this key is unknown. Use {string.Join(", ", known)}.");
                }
            }
        }

        void Text(JsonNode? node, Func<string, bool> isValid, string expected) =>
            Value(node, found => found is JsonValue value && value.TryGetValue(out string? text) && isValid(text), expected);

        void Value(JsonNode? node, Func<JsonNode, bool> isValid, string expected)
        {
            if (node is not null && !isValid(node))
            {
                throw error(node.GetPath(), $"this value is invalid. Write {expected}.");
            }
        }
    }

    private static bool IsPort(JsonNode node) => node is JsonValue value && value.TryGetValue(out ushort port) && port > 0;

    private static bool IsHost(string text) =>
        Uri.CheckHostName(
            Placeholders.In(text).Aggregate(text, (host, name) => host.Replace($"${{{name}}}", "x", StringComparison.Ordinal))
        )
            is not UriHostNameType.Unknown
        && !text.Contains('[', StringComparison.Ordinal);
}
