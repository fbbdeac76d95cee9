using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>
/// Writes by what the two ends of a relay run that the exit opens itself: pure functions. V2Ray has portals and bridges for that, and Xray users who may lead back. Both ends are processes of their own, so that
/// nobody's users are cut off when another server comes.
/// </summary>
internal static class RelayConfiguration
{
    private const string Nowhere = "nowhere";
    private const string Back = "back";
    private const string Join = "join";
    private const string Outside = "outside";
    private const string Here = "here";
    private const int KeepAliveSeconds = 15;

    // Only the two ends ever speak of it.
    private const string Name = "relay.invalid";

    /// <summary>Of the entry: it takes the exit in, and hands on to it whatever comes to the public ports.</summary>
    public static JsonObject OfEntry(Relay relay, RelayKeys keys, bool isXray)
    {
        var exit = new JsonObject { ["id"] = keys.User.ToString() };
        var root = new JsonObject
        {
            ["log"] = new JsonObject { ["loglevel"] = "warning" },
            ["inbounds"] = new JsonArray(
            [
                new JsonObject
                {
                    ["tag"] = Join,
                    ["port"] = relay.JoinPort,
                    ["protocol"] = "vless",
                    ["settings"] = new JsonObject { ["clients"] = new JsonArray(exit), ["decryption"] = "none" },
                    ["streamSettings"] = Secured(new JsonObject { ["certificate"] = Lines(keys.Certificate), ["key"] = Lines(keys.Key) }),
                },
                .. relay.Ports.Select((port, number) => new JsonObject
                {
                    ["tag"] = Outside + number.ToString(CultureInfo.InvariantCulture),
                    ["port"] = port.Public,
                    ["protocol"] = "dokodemo-door",
                    ["settings"] = new JsonObject { ["address"] = "127.0.0.1", ["port"] = port.Target, ["network"] = "tcp,udp" },
                }),
            ]),

            // The first one takes what no rule names: whoever gets in as the exit reaches nothing here.
            ["outbounds"] = new JsonArray(new JsonObject { ["tag"] = Nowhere, ["protocol"] = "blackhole" }),
        };
        var outside = new JsonArray([.. relay.Ports.Select((_, number) => JsonValue.Create(Outside + number.ToString(CultureInfo.InvariantCulture)))]);
        var rules = new JsonArray(new JsonObject { ["type"] = "field", ["inboundTag"] = outside, ["outboundTag"] = Back });
        if (isXray)
        {
            exit["reverse"] = new JsonObject { ["tag"] = Back };
        }
        else
        {
            root["reverse"] = new JsonObject { ["portals"] = new JsonArray(new JsonObject { ["tag"] = Back, ["domain"] = Name }) };
            rules.Add((JsonNode)new JsonObject { ["type"] = "field", ["inboundTag"] = new JsonArray(Join), ["domain"] = new JsonArray($"full:{Name}"), ["outboundTag"] = Back });
        }

        root["routing"] = new JsonObject { ["rules"] = rules };
        return root;
    }

    /// <summary>Of the exit: it connects to the entry, and takes from there what is for one of the ports that it offers, and nothing else.</summary>
    public static JsonObject OfExit(Relay relay, RelayKeys keys, bool isXray)
    {
        var settings = new JsonObject { ["address"] = relay.EntryAddress, ["port"] = relay.JoinPort, ["id"] = keys.User.ToString(), ["encryption"] = "none", ["reverse"] = new JsonObject { ["tag"] = Back } };
        var classic = new JsonObject
        {
            ["vnext"] = new JsonArray(new JsonObject
            {
                ["address"] = relay.EntryAddress,
                ["port"] = relay.JoinPort,
                ["users"] = new JsonArray(new JsonObject { ["id"] = keys.User.ToString(), ["encryption"] = "none" }),
            }),
        };
        var rules = new JsonArray(new JsonObject
        {
            ["type"] = "field",
            ["inboundTag"] = new JsonArray(Back),
            ["ip"] = new JsonArray("127.0.0.1"),
            ["port"] = string.Join(',', relay.Ports.Select(port => port.Target.ToString(CultureInfo.InvariantCulture))),
            ["outboundTag"] = Here,
        });
        var root = new JsonObject
        {
            ["log"] = new JsonObject { ["loglevel"] = "warning" },
            ["outbounds"] = new JsonArray(
                new JsonObject { ["tag"] = Nowhere, ["protocol"] = "blackhole" },
                new JsonObject
                {
                    ["tag"] = Join,
                    ["protocol"] = "vless",
                    ["settings"] = isXray ? settings : classic,
                    ["streamSettings"] = Secured(new JsonObject { ["usage"] = "verify", ["certificate"] = Lines(keys.Certificate) }, relay.EntryAddress),
                },
                new JsonObject
                {
                    ["tag"] = Here,
                    ["protocol"] = "freedom",
                    ["settings"] = isXray ? new JsonObject { ["finalRules"] = new JsonArray(new JsonObject { ["action"] = "allow" }) } : [],
                }),
        };
        if (isXray)
        {
            // A keepalive reveals that the relay has closed the tunnel. Xray's default interval is 45 s; V2Ray's is 15 s.
            root["outbounds"]![1]!["streamSettings"]!["sockopt"] = new JsonObject
            {
                ["tcpKeepAliveIdle"] = KeepAliveSeconds,
                ["tcpKeepAliveInterval"] = KeepAliveSeconds,
            };
        }
        else
        {
            root["reverse"] = new JsonObject { ["bridges"] = new JsonArray(new JsonObject { ["tag"] = Back, ["domain"] = Name }) };
            rules.Insert(0, new JsonObject { ["type"] = "field", ["inboundTag"] = new JsonArray(Back), ["domain"] = new JsonArray($"full:{Name}"), ["outboundTag"] = Join });
        }

        root["routing"] = new JsonObject { ["rules"] = rules };
        return root;
    }

    // An address as the name is checked, and not sent.
    private static JsonObject Secured(JsonObject certificate, string name = "") => new()
    {
        ["network"] = "tcp",
        ["security"] = "tls",
        ["tlsSettings"] = new JsonObject { ["serverName"] = name, ["disableSystemRoot"] = true, ["certificates"] = new JsonArray(certificate) },
    };

    private static JsonArray Lines(string pem) => new([.. pem.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonValue.Create(line))]);
}
