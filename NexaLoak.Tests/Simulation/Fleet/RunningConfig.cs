using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Org.BouncyCastle.Crypto.Parameters;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>
/// Decides from an engine's config file whom Xray would serve. It uses none of the product's code, so it also judges the code that writes
/// links and counts the impact of a change. It knows Hysteria2, and VLESS over TLS and REALITY: directly, behind a fallback, and as
/// REALITY's target.
/// </summary>
internal sealed class RunningConfig(string text)
{
    private static readonly ConcurrentDictionary<string, string> PublicKeys = [];

    private readonly JsonNode _root = JsonNode.Parse(text)!;
    private readonly Dictionary<(string File, string Name), bool> _covered = [];
    private readonly Dictionary<(ShareLink Link, int Port), string?> _refusals = [];

    private JsonNode? Site => _root["nexaloakSite"];

    private IEnumerable<JsonNode?> SiteCertificates => [Site!["certificate"], .. Items(Site["otherCertificates"])];

    /// <summary>Why the engine refuses a link; null if it accepts it.</summary>
    public string? WhyRefused(ShareLink link, int port) =>
        _refusals.TryGetValue((link, port), out string? known) ? known : _refusals[(link, port)] = FindRefusal(link, port);

    private string? FindRefusal(ShareLink link, int port)
    {
        if (link.IsHysteria)
        {
            return WhyNoHysteria(link, port);
        }

        if (InboundAt(port) is not { } outer)
        {
            return $"port {port} is closed";
        }

        outer = link["security"] == "tls" ? TargetOf(outer) ?? outer : outer;
        IEnumerable<JsonNode> behind =
            from fallback in Items(outer["settings"]!["fallbacks"])
            from inbound in Items(_root["inbounds"])
            where Text(inbound["listen"]) == Text(fallback["dest"])
            select inbound;
        JsonNode? inner = behind.Prepend(outer).FirstOrDefault(inbound => HasTransport(inbound["streamSettings"]!, link));
        JsonNode? client = Items(inner?["settings"]!["clients"]).FirstOrDefault(one => Text(one["id"]) == link.Id);
        return WhyNoHandshake(outer["streamSettings"]!, link)
            ?? (
                inner is null ? "no inbound has its transport and path"
                : client is null ? "the inbound does not have the user"
                : Text(client["flow"]) != link["flow"] ? "the flow differs"
                : null
            );
    }

    /// <summary>Whether an HTTPS request reaches the node's subscriptions, under a certificate for the name.</summary>
    public bool Serves(Uri url)
    {
        if (InboundAt(url.Port) is not { } inbound)
        {
            return (int?)Site?["options"]!["port"] == url.Port && Covers(SiteCertificates, url.Host);
        }

        inbound = TargetOf(inbound) ?? inbound;
        JsonNode stream = inbound["streamSettings"]!;
        return Text(stream["security"]) == "tls"
            ? Covers(CertificatesOf(stream), url.Host)
                && Items(inbound["settings"]!["fallbacks"]).Any(one => Path.GetFileName(Text(one["dest"])) is "gate.sock" or "http.sock")
            : Path.GetFileName(Text(stream["realitySettings"]!["target"])) == "site.sock"
                && Covers(SiteCertificates, url.Host)
                && (Site!["shared"] is not { } shared || Items(shared["names"]).Any(name => Text(name) == url.Host));
    }

    private static string Text(JsonNode? node) => node?.ToString() ?? "";

    private static IEnumerable<JsonNode> Items(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    private static IEnumerable<JsonNode?> CertificatesOf(JsonNode stream) =>
        Items(stream["tlsSettings"]!["certificates"]).Select(one => one["certificateFile"]);

    private static bool HasTransport(JsonNode stream, ShareLink link) =>
        Text(stream["network"]) == "xhttp"
            ? link["type"] == "xhttp" && link["path"] == Text(stream["xhttpSettings"]!["path"])
            : link["type"] is "tcp" or "raw";

    private static string PublicKeyOf(string privateKey) =>
        Base64Url.EncodeToString(new X25519PrivateKeyParameters(Base64Url.DecodeFromChars(privateKey)).GeneratePublicKey().GetEncoded());

    // REALITY passes every client that it does not admit to its target.
    private JsonNode? TargetOf(JsonNode inbound) =>
        inbound["streamSettings"]!["realitySettings"]?["target"] is { } target
            ? Items(_root["inbounds"]).FirstOrDefault(one => Text(one["listen"]) == Text(target))
            : null;

    private JsonNode? InboundAt(int port, bool isUdp = false) =>
        Items(_root["inbounds"]).FirstOrDefault(one => (int?)one["port"] == port && (Text(one["protocol"]) == "hysteria") == isUdp);

    private string? WhyNoHysteria(ShareLink link, int port) =>
        InboundAt(port, isUdp: true) is not { } inbound || inbound["streamSettings"] is not { } stream ? $"UDP port {port} is closed"
        : Text(stream["finalmask"]?["udp"]![0]!["settings"]!["password"]) != link["obfs-password"] ? "the Salamander password differs"
        : !Covers(CertificatesOf(stream), link["sni"]) ? $"the certificate does not cover {link["sni"]}"
        : !Items(inbound["settings"]!["clients"]).Any(one => Text(one["auth"]) == link.Id) ? "the inbound does not have the user"
        : null;

    private string? WhyNoHandshake(JsonNode stream, ShareLink link)
    {
        string name = link["sni"];
        if (Text(stream["security"]) != link["security"])
        {
            return $"the inbound does not use {link["security"]}";
        }

        return stream["realitySettings"] is not { } reality
            ? Covers(CertificatesOf(stream), name)
                ? null
                : $"the certificate does not cover {name}"
            : !Items(reality["serverNames"]).Any(one => Text(one) == name)
                ? $"REALITY rejects the name {name}"
                : !Items(reality["shortIds"]).Any(one => Text(one) == link["sid"])
                    ? "REALITY rejects the short ID"
                    : PublicKeys.GetOrAdd(Text(reality["privateKey"]), PublicKeyOf) != link["pbk"]
                        ? "the REALITY key differs"
                        : null;
    }

    private bool Covers(IEnumerable<JsonNode?> files, string name) => files.Any(file => Covers(file, name));

    private bool Covers(JsonNode? file, string name)
    {
        if (!_covered.TryGetValue((Text(file), name), out bool isCovered))
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(Text(file)));
            _covered[(Text(file), name)] = isCovered = certificate.MatchesHostname(name);
        }

        return isCovered;
    }
}
