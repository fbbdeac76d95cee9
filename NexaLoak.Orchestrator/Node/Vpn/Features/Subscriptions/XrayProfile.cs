using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes configs for apps that pass them to Xray: one for each failover group, then one for each server.</summary>
internal static class XrayProfile
{
    private const string Server = "server-";
    private const string Direct = "direct";

    // Each config repeats the direct list, so a long list leaves room for fewer single servers.
    private const int MaxDirectEntries = 40_000;

    /// <summary>The configs.</summary>
    public static JsonArray Of(IReadOnlyList<ClientServer> servers, DirectSites direct)
    {
        ProfilePlan plan = ProfilePlan.For(ClientCore.Xray, servers, direct);
        return new JsonArray(
        [
            .. plan.Groups.Where(_ => plan.Servers.Count > 1).Select(group => Configure(group.Name, group.Members, plan.Direct)),
            .. plan.Servers.Take(MaxDirectEntries / (plan.Direct.Domains.Count + plan.Direct.Networks.Count))
                .Select(server => Configure(server.Title, [server], plan.Direct)),
        ]);
    }

    /// <summary>One config, which fails over between the servers if there are several.</summary>
    public static JsonObject Configure(string title, IReadOnlyList<ClientServer> servers, DirectSites direct)
    {
        var rules = new JsonArray(DirectRule("ip", ProfilePlan.PrivateNetworks.Concat(direct.Networks)));
        if (direct.Domains.Count > 0)
        {
            rules.Insert(0, DirectRule("domain", direct.Domains.Select(domain => $"domain:{domain}")));
        }

        // Sniffing replaces addresses with names, which match the operator's networks only after a lookup.
        var routing = new JsonObject { ["domainStrategy"] = direct.Networks.Count > 0 ? "IPOnDemand" : "AsIs", ["rules"] = rules };
        var root = new JsonObject
        {
            ["remarks"] = title,
            ["log"] = new JsonObject { ["loglevel"] = "warning" },
            ["dns"] = new JsonObject { ["servers"] = new JsonArray("1.1.1.1", "8.8.8.8") },
            ["inbounds"] = new JsonArray(Listen("socks", 10_808, new JsonObject { ["udp"] = true }), Listen("http", 10_809, [])),
            ["outbounds"] = new JsonArray(
            [
                .. servers.Select((server, i) => XrayOutbound.Of(server, $"{Server}{i + 1}")),
                new JsonObject { ["tag"] = Direct, ["protocol"] = "freedom" },
            ]),
            ["routing"] = routing,
        };
        if (servers.Count > 1)
        {
            // A probe times out after 5 s, and the pause begins when the slowest has ended: 5 + 3 + 5 s at worst.
            // That leaves 2 s of the 15 s for the next request and its response.
            root["observatory"] = new JsonObject
            {
                ["subjectSelector"] = new JsonArray(Server), ["probeUrl"] = ProfilePlan.ProbeUrl, ["probeInterval"] = "3s",
                ["enableConcurrency"] = true,
            };
            routing["balancers"] = new JsonArray(new JsonObject
            {
                ["tag"] = ProfilePlan.Auto, ["selector"] = new JsonArray(Server), ["strategy"] = new JsonObject { ["type"] = "leastPing" },
            });
            rules.Add((JsonNode)new JsonObject { ["type"] = "field", ["network"] = "tcp,udp", ["balancerTag"] = ProfilePlan.Auto });
        }

        return root;
    }

    private static JsonObject DirectRule(string key, IEnumerable<string> values) =>
        new() { ["type"] = "field", [key] = values.ToJson(), ["outboundTag"] = Direct };

    private static JsonObject Listen(string protocol, int port, JsonObject settings) => new()
    {
        ["tag"] = protocol, ["listen"] = "127.0.0.1", ["port"] = port, ["protocol"] = protocol, ["settings"] = settings,
        ["sniffing"] = new JsonObject { ["enabled"] = true, ["destOverride"] = new JsonArray("http", "tls") },
    };
}
