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
    private const string Fallback = "fallback";
    private const string Direct = "direct";

    // Each config repeats the direct list, so a long list leaves room for fewer single servers.
    private const int MaxDirectEntries = 40_000;

    /// <summary>The configs.</summary>
    public static JsonArray Of(IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical)
    {
        ProfilePlan plan = ProfilePlan.For(ClientCore.Xray, servers, direct, mode);
        return new JsonArray(
        [
            .. plan.Groups.Where(_ => plan.Servers.Count > 1).Select(group => Configure(group.Name, group.Members, plan.Direct, mode)),
            .. plan.Servers.Take(MaxDirectEntries / (plan.Direct.Domains.Count + plan.Direct.Networks.Count))
                .Select(server => Configure(server.Title, [server], plan.Direct)),
        ]);
    }

    /// <summary>One config, which fails over between the servers if there are several.</summary>
    public static JsonObject Configure(
        string title, IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical)
    {
        XrayFailover? failover = servers.Count > 1 ? XrayFailover.Of(servers, mode) : null;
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
                .. (failover?.Probed.Select(XrayFailover.WithOneIdleConnection) ?? servers)
                    .Select((server, i) => XrayOutbound.Of(server, $"{Server}{i + 1}")),
                new JsonObject { ["tag"] = Direct, ["protocol"] = "freedom" },
            ]),
            ["routing"] = routing,
        };
        if (failover is not null)
        {
            AddFailover(root, failover);
        }

        return root;
    }

    private static void AddFailover(JsonObject root, XrayFailover failover)
    {
        (JsonArray outbounds, JsonArray rules) = (root["outbounds"]!.AsArray(), root["routing"]!["rules"]!.AsArray());
        XrayStandby? standby = failover.Standby.Count > 0 ? new XrayStandby(failover, Server) : null;
        List<JsonObject> more = standby?.Outbounds ?? (failover.Fallback is { } last ? [XrayOutbound.Of(last, Fallback)] : []);
        more.ForEach(outbound => outbounds.Insert(outbounds.Count - 1, outbound));
        foreach ((int index, JsonObject rule) in (standby?.Rules ?? []).Index())
        {
            rules.Insert(index, rule);
        }

        rules.Add((JsonNode)new JsonObject { ["type"] = "field", ["network"] = "tcp,udp", ["balancerTag"] = ProfilePlan.Auto });
        string? next = standby is not null ? XrayStandby.Entrance : failover.Fallback is not null ? Fallback : null;
        root["routing"]!["balancers"] = new JsonArray([XrayFailover.Balancer(ProfilePlan.Auto, Server, next), .. standby?.Balancers ?? []]);
        root["observatory"] = new JsonObject
        {
            ["subjectSelector"] = (standby?.Observed ?? []).Prepend(Server).ToJson(), ["probeUrl"] = ProfilePlan.ProbeUrl,
            ["probeInterval"] = $"{failover.PauseSeconds}s", ["enableConcurrency"] = true,
        };
    }

    private static JsonObject DirectRule(string key, IEnumerable<string> values) =>
        new() { ["type"] = "field", [key] = values.ToJson(), ["outboundTag"] = Direct };

    private static JsonObject Listen(string protocol, int port, JsonObject settings) => new()
    {
        ["tag"] = protocol, ["listen"] = "127.0.0.1", ["port"] = port, ["protocol"] = protocol, ["settings"] = settings,
        ["sniffing"] = new JsonObject { ["enabled"] = true, ["destOverride"] = new JsonArray("http", "tls") },
    };
}
