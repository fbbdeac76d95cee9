using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Our own settings in a VPN config: the key <c>nexaloak</c>, at the top level or further in. No engine sees them.</summary>
internal static class FleetOptions
{
    /// <summary>The key.</summary>
    public const string Key = "nexaloak";

    private const int MaxTextLength = 200;

    private static readonly string[] EndpointKeys = ["address", "port", "security", "serverName", "host"];

    /// <summary>One setting of the config or of an inbound; <c>null</c> if it is absent.</summary>
    public static JsonNode? Find(JsonObject owner, string name) => (owner[Key] as JsonObject)?[name];

    /// <summary>The failover mode of a validated config.</summary>
    public static FailoverMode FailoverOf(JsonObject root) =>
        (string?)Find(root, "failover") == "fast" ? FailoverMode.Fast : FailoverMode.Economical;

    /// <summary>Removes all of them.</summary>
    public static void Remove(JsonObject root)
    {
        root.Remove(Key);
        foreach (Inbound inbound in root.Inbounds)
        {
            inbound.Json.Remove(Key);
            CertificateItems.Of(inbound).ToList().ForEach(item => item.Remove(Key));
        }
    }

    /// <summary>Validates all of them.</summary>
    /// <param name="root">The config, with its placeholders.</param>
    /// <param name="error">Creates the exception for a JSON path and a message.</param>
    public static void Check(JsonObject root, Func<string, string, OperatorException> error)
    {
        Fields(root[Key], ["direct", "failover", PanelUrls.Key, "site"]);
        if (root[Key] is JsonObject options)
        {
            Fields(options["site"], ["port", "listen", "decoy", "html"]);
            Text(options["failover"], text => text is "economical" or "fast", "\"economical\" or \"fast\"");
            OldUrls(options[PanelUrls.Key]);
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

        foreach (Inbound inbound in root.Inbounds)
        {
            Fields(inbound.Json[Key], [ClientPath.Key, "public", "reserve", "site"]);
            if (inbound.Json[Key] is JsonObject own)
            {
                Flag(own["reserve"]);
                Flag(own["site"]);
                Endpoint(own["public"], EndpointKeys);
                Value(
                    own[ClientPath.Key],
                    node => node is JsonArray { Count: > 0 and <= ClientPath.MaxCount } list && list.All(item => item is JsonObject),
                    $"a list of 1 to {ClientPath.MaxCount} objects"
                );
                Array.ForEach(ClientPath.ItemsOf(inbound), Path);
            }
        }

        void OldUrls(JsonNode? urls)
        {
            Fields(urls, [PanelUrls.FailoverKey, PanelUrls.FormatsKey, PanelUrls.HeadersKey, PanelUrls.PathsKey]);
            Flag(urls?[PanelUrls.FailoverKey]);
            Fields(urls?[PanelUrls.FormatsKey], [.. ClientApps.All.Select(app => app.Name)]);
            Value(urls?[PanelUrls.PathsKey], node => node is JsonObject, "an object");
            foreach (
                (_, JsonNode? format) in new[] { PanelUrls.FormatsKey, PanelUrls.PathsKey }.SelectMany(key =>
                    urls?[key] as JsonObject ?? []
                )
            )
            {
                Text(format, PanelUrls.FormatNames.Contains, $"one of {string.Join(", ", PanelUrls.FormatNames)}");
            }

            JsonNode? headers = urls?[PanelUrls.HeadersKey];
            Value(
                headers,
                node => node is JsonObject { Count: <= PanelUrls.MaxHeaders },
                $"an object with up to {PanelUrls.MaxHeaders} keys"
            );
            foreach ((string name, JsonNode? value) in headers as JsonObject ?? [])
            {
                string expected = $"one line of at most {PanelUrls.MaxHeaderLength} ASCII characters, for a header that HTTP does not use";
                Text(value, text => PanelUrls.IsHeader(name, text), expected);
            }
        }

        void Path(JsonObject path)
        {
            Text(
                path["serverName"],
                text => IsHost(text) && IsName(text),
                "a host name in ASCII or Punycode, without a scheme or a port. An SNI cannot be an address"
            );
            Endpoint(path, [.. EndpointKeys, "path", "alpn", "fingerprint", "fragment", "title", "reserve"]);
            Text(path["address"], text => IsName(text) || IsAddress(text), "an IP address, or a host name in ASCII or Punycode");
            Text(path["path"], IsLine, $"one line of 1 to {MaxTextLength} characters");
            Text(path["title"], IsLine, $"one line of 1 to {MaxTextLength} characters");
            Value(path["alpn"], IsAlpn, "a list with \"h3\", \"h2\" or \"http/1.1\"");
            Text(path["fingerprint"], Fingerprints.All.Contains, $"one of {string.Join(", ", Fingerprints.All)}");
            Text(path["fragment"], text => TlsFragment.Parse(text) is not null, "bytes and milliseconds, such as \"100-200,10-20\"");
            Flag(path["reserve"]);
        }

        void Endpoint(JsonNode? endpoint, string[] known)
        {
            Fields(endpoint, known);
            Value(endpoint?["port"], node => IsPort(node) || node.ToString() == "${port}", "a port from 1 to 65535");
            Text(endpoint?["security"], text => text is "tls" or "none", "\"tls\" or \"none\"");
            foreach (string name in (string[])["address", "serverName", "host"])
            {
                Text(endpoint?[name], IsHost, "a host name or an address, without a scheme or a port");
            }
        }

        void Flag(JsonNode? flag) => Value(flag, node => node is JsonValue value && value.TryGetValue(out bool _), "true or false");

        void Fields(JsonNode? fields, string[] known)
        {
            Value(fields, node => node is JsonObject, "an object");
            foreach ((string key, _) in fields as JsonObject ?? [])
            {
                if (!known.Contains(key, StringComparer.OrdinalIgnoreCase))
                {
                    throw error($"{fields!.GetPath()}.{key}", $"this key is unknown. Use {string.Join(", ", known)}.");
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

    private static bool IsLine(string text) => text.Length is > 0 and <= MaxTextLength && !text.Any(char.IsControl);

    private static bool IsAlpn(JsonNode node) =>
        node is JsonArray { Count: > 0 } list && list.All(item => item?.ToString() is "h3" or "h2" or "http/1.1");

    private static bool IsPort(JsonNode node) =>
        node is JsonValue value && value.TryGetValue(out int port) && port is > 0 and <= IPEndPoint.MaxPort;

    // No top-level domain is a number, so such a host is an address, possibly a mistyped one.
    private static bool IsName(string host) => Ascii.IsValid(host) && !IsAddress(host) && !host.Split('.')[^1].All(char.IsAsciiDigit);

    // The parser also takes "11.1.3" for 11.1.0.3.
    private static bool IsAddress(string host) =>
        IPAddress.TryParse(host, out IPAddress? address) && (host.Contains(':', StringComparison.Ordinal) || $"{address}" == host);

    private static bool IsHost(string text) =>
        Uri.CheckHostName(
            Placeholders.In(text).Aggregate(text, (host, name) => host.Replace($"${{{name}}}", "x", StringComparison.Ordinal))
        )
            is not UriHostNameType.Unknown
        && !text.Contains('[', StringComparison.Ordinal);
}
