using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;

/// <summary>A real V2Ray, Xray, sing-box or mihomo.</summary>
internal sealed record Core(string Name, string Program)
{
    public bool IsSingBox => Name == "sing-box";

    public bool IsClash => Name == "mihomo";

    /// <summary>Finds it on PATH, or reports the test as skipped.</summary>
    public static Core Require(string name) => new(name, Prerequisites.Program(name == "v2ray" ? V2Ray.Program : name));

    /// <summary>Starts it. It trusts only the <c>site.crt</c> in the folder, where its config is written too.</summary>
    public ProgramRun Start(JsonNode config, string folder)
    {
        string file = Path.Combine(folder, $"{Name}-{Guid.NewGuid():N}.json");
        File.WriteAllText(file, config.ToJsonString());
        return ProgramRun.StartCommand([$"SSL_CERT_FILE={folder}/site.crt", $"SSL_CERT_DIR={folder}/none", .. CommandFor(file)]);
    }

    /// <summary>The command that runs a config file.</summary>
    public string[] CommandFor(string file) =>
        Name == "v2ray" ? [Program, "-config", file]
        : IsClash ? [Program, "-d", $"{file}.home", "-f", file]
        : [Program, "run", "-c", file];

    /// <summary>A SOCKS inbound on loopback.</summary>
    public JsonObject Socks(string tag, int port) =>
        new()
        {
            [IsClash ? "name" : "tag"] = tag,
            ["listen"] = "127.0.0.1",
            [IsSingBox || IsClash ? "type" : "protocol"] = "socks",
            [IsSingBox ? "listen_port" : "port"] = port,
        };

    /// <summary>Replaces what would leave the machine or need privileges in a profile: inbounds, resolvers and the probe's URL.</summary>
    public JsonObject Confine(JsonNode profile, IEnumerable<JsonObject> inbounds)
    {
        string text = profile.ToJsonString().Replace("www.gstatic.com", "probe.test", StringComparison.Ordinal);
        JsonObject root = JsonNode.Parse(text)!.AsObject();
        root[IsClash ? "listeners" : "inbounds"] = new JsonArray([.. inbounds]);
        if (IsClash)
        {
            root.Remove("mixed-port");
            root["dns"]!["nameserver"] = new JsonArray("rcode://refused");
            root["hosts"] = new JsonObject
            {
                ["+.test"] = "198.51.100.1",
                ["+.ir"] = "198.51.100.2",
                ["listed.example"] = "203.0.113.9",
            };
        }
        else if (IsSingBox)
        {
            root.Remove("experimental");
            root["route"]!["auto_detect_interface"] = false;
            JsonArray resolvers = root["dns"]!["servers"]!.AsArray();
            const string Hosts = """{ "site.test": "198.51.100.1", "notbank.test": "198.51.100.1", "listed.example": "203.0.113.9" }""";
            resolvers[0] = JsonNode.Parse($$"""{ "type": "hosts", "tag": "remote", "predefined": {{Hosts}} }""");
            resolvers[1] = JsonNode.Parse("""{ "type": "hosts", "tag": "local" }""");
        }
        else
        {
            root["dns"] = JsonNode.Parse(
                """{ "hosts": { "domain:test": "198.51.100.1", "domain:ir": "198.51.100.2", "listed.example": "203.0.113.9" } }"""
            );
        }

        return root;
    }
}
