using System.Globalization;
using NUnit.Framework;
using YamlDotNet.Serialization;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>
/// Reads a profile as mihomo does, by the options of its outbounds and groups: it is YAML, each proxy has what its kind can't do without, no name comes twice, and groups and rules lead to what there is.
/// </summary>
internal static class ClashReader
{
    private static readonly string[] BuiltIn = ["DIRECT", "REJECT"];

    private static readonly Dictionary<string, string[]> Required = new()
    {
        ["vless"] = ["name", "server", "port", "uuid"],
        ["vmess"] = ["name", "server", "port", "uuid", "alterId", "cipher"],
        ["trojan"] = ["name", "server", "port", "password"],
        ["hysteria2"] = ["name", "server", "port", "password"],
        ["ss"] = ["name", "server", "port", "password", "cipher"],
    };

    private static readonly string[] Known =
    [
        "name", "type", "server", "port", "uuid", "password", "alterId", "cipher", "udp", "network", "tls", "servername", "sni", "alpn", "flow", "client-fingerprint", "reality-opts", "ws-opts",
        "grpc-opts", "xhttp-opts", "http-opts", "encryption", "obfs", "obfs-password",
    ];

    public static void Check(string profile)
    {
        Assert.That(profile, Does.Not.Match(@"(?<!\\)\\u[dD][89abAB]"), "Go's reader of YAML refuses halves of signs");
        Dictionary<object, object> root = new DeserializerBuilder().Build().Deserialize<Dictionary<object, object>>(profile);
        List<Dictionary<object, object>> proxies = Maps(root["proxies"]);
        foreach (Dictionary<object, object> proxy in proxies)
        {
            Assert.That(Required[Text(proxy["type"])], Is.SubsetOf(proxy.Keys), Text(proxy["name"]));
            Assert.That(proxy.Keys, Is.SubsetOf(Known));
            Assert.That(int.Parse(Text(proxy["port"]), CultureInfo.InvariantCulture), Is.InRange(1, ushort.MaxValue));
            Assert.That(Text(proxy.GetValueOrDefault("network", "tcp")), Is.AnyOf("tcp", "ws", "http", "h2", "grpc", "xhttp"));
        }

        string[] names = [.. proxies.Concat(Maps(root["proxy-groups"])).Select(one => Text(one["name"])), .. BuiltIn];
        Assert.That(names, Is.Unique);
        foreach (Dictionary<object, object> group in Maps(root["proxy-groups"]))
        {
            bool isSelector = Text(group["name"]) == "proxy";
            Assert.That(Text(group["type"]), isSelector ? Is.EqualTo("select") : Is.EqualTo("fallback"));
            Assert.That(((List<object>)group["proxies"]).Select(Text), Is.SubsetOf(names));
            Assert.That(isSelector || Uri.TryCreate(Text(group["url"]), UriKind.Absolute, out _), Is.True);
        }

        IEnumerable<string> targets =
            ((List<object>)root["rules"]).Select(rule => Text(rule).Split(',').Last(part => part != "no-resolve"));
        Assert.That(targets.Distinct(), Is.SubsetOf(names));
    }

    private static List<Dictionary<object, object>> Maps(object list) => [.. ((List<object>)list).Cast<Dictionary<object, object>>()];

    private static string Text(object value) => (string)value;
}
