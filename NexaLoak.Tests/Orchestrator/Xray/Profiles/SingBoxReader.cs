using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>
/// Reads a profile as sing-box 1.13 does, by the types in its folder <c>option</c>: it refuses a field that it does not know, a tag that comes twice, and one that leads nowhere. Fields that we never
/// write are left out of the lists.
/// </summary>
internal static class SingBoxReader
{
    private static readonly string[] Server = ["type", "tag", "server", "server_port"];

    private static readonly Dictionary<string, string[]> Outbounds = new()
    {
        ["vless"] = [.. Server, "uuid", "flow", "network", "tls", "multiplex", "transport", "packet_encoding"],
        ["vmess"] = [.. Server, "uuid", "security", "alter_id", "network", "tls", "packet_encoding", "multiplex", "transport"],
        ["trojan"] = [.. Server, "password", "network", "tls", "multiplex", "transport"],
        ["shadowsocks"] = [.. Server, "method", "password"],
        ["hysteria2"] = [.. Server, "password", "obfs", "tls"],
        ["selector"] = ["type", "tag", "outbounds", "default", "interrupt_exist_connections"],
        ["urltest"] = ["type", "tag", "outbounds", "url", "interval", "tolerance", "idle_timeout", "interrupt_exist_connections"],
        ["direct"] = ["type", "tag"],
    };

    private static readonly Dictionary<string, string[]> Transports = new()
    {
        ["ws"] = ["type", "path", "headers", "max_early_data", "early_data_header_name"],
        ["grpc"] = ["type", "service_name", "idle_timeout", "ping_timeout", "permit_without_stream"],
        ["http"] = ["type", "host", "path", "method", "headers"],
        ["httpupgrade"] = ["type", "host", "path", "headers"],
    };

    public static void Check(JsonObject profile)
    {
        Fields(profile, "log", "dns", "ntp", "certificate", "endpoints", "inbounds", "outbounds", "route", "services", "experimental");
        foreach (JsonObject inbound in Objects(profile["inbounds"]))
        {
            Assert.That((string?)inbound["type"], Is.EqualTo("tun"));
            Fields(inbound, "type", "tag", "interface_name", "mtu", "address", "auto_route", "auto_redirect", "strict_route", "stack");
        }

        string[] tags = [.. Objects(profile["outbounds"]).Select(outbound => (string)outbound["tag"]!)];
        Assert.That(tags, Is.Unique);
        foreach (JsonObject outbound in Objects(profile["outbounds"]))
        {
            Fields(outbound, Outbounds[(string)outbound["type"]!]);
            Assert.That((outbound["outbounds"]?.AsArray() ?? []).Select(tag => (string)tag!), Is.SubsetOf(tags));
            CheckCarrier(outbound);
        }

        CheckRoutes(profile, tags);
    }

    private static void CheckCarrier(JsonObject outbound)
    {
        if (outbound["tls"] is JsonObject tls)
        {
            Fields(tls, "enabled", "server_name", "insecure", "alpn", "utls", "reality", "record_fragment");
            Assert.That(tls.ContainsKey("utls"), Is.EqualTo((string?)outbound["type"] != "hysteria2"), "uTLS cannot do QUIC");
            Fields(tls["utls"]?.AsObject() ?? [], "enabled", "fingerprint");
            Fields(tls["reality"]?.AsObject() ?? [], "enabled", "public_key", "short_id");
        }

        if (outbound["transport"] is JsonObject transport)
        {
            Fields(transport, Transports[(string)transport["type"]!]);
        }
    }

    private static void CheckRoutes(JsonObject profile, string[] tags)
    {
        JsonObject dns = profile["dns"]!.AsObject();
        Fields(dns, "servers", "rules", "final", "strategy");
        string[] resolvers = [.. Objects(dns["servers"]).Select(server => (string)server["tag"]!)];
        foreach (JsonObject server in Objects(dns["servers"]))
        {
            Fields(server, (string)server["type"]! switch
            {
                "local" => ["type", "tag", "prefer_go"],
                "fakeip" => ["type", "tag", "inet4_range", "inet6_range"],
                _ => ["type", "tag", "server", "server_port", "path", "detour", "domain_resolver"],
            });
            Assert.That((string?)server["detour"] ?? tags[0], Is.AnyOf(tags));
        }

        JsonObject route = profile["route"]!.AsObject();
        Fields(route, "rules", "rule_set", "final", "auto_detect_interface", "default_domain_resolver");
        Assert.That((string)dns["final"]!, Is.AnyOf(resolvers));
        Assert.That((string)route["default_domain_resolver"]!, Is.AnyOf(resolvers));
        Assert.That((string)route["final"]!, Is.AnyOf(tags));
        foreach (JsonObject rule in Objects(route["rules"]))
        {
            Fields(
                rule, "port", "network", "ip_is_private", "domain_suffix", "ip_cidr", "action", "outbound", "no_drop", "server", "strategy");
            Assert.That((string?)rule["outbound"] ?? tags[0], Is.AnyOf(tags));
            Assert.That((string?)rule["action"] ?? "route", Is.AnyOf("route", "sniff", "hijack-dns", "reject", "resolve"));
        }
    }

    private static void Fields(JsonObject found, params string[] known) => Assert.That(found.Select(field => field.Key), Is.SubsetOf(known), found.ToJsonString());

    private static IEnumerable<JsonObject> Objects(JsonNode? list) => list!.AsArray().Select(item => item!.AsObject());
}
