using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes configs for apps that pass them to Xray: one for each failover group.</summary>
internal static class XrayProfile
{
    private const string Direct = "direct";

    // Each config repeats the direct list, so a long list leaves room for fewer locations.
    private const int MaxDirectEntries = 40_000;

    /// <summary>The configs.</summary>
    public static JsonArray Of(
        IReadOnlyList<ClientServer> servers, DirectSites direct, FailoverMode mode = FailoverMode.Economical, ClientCore? core = null,
        IReadOnlyList<string>? updateHosts = null)
    {
        // Some apps update their core separately, so an old app that could use nothing may have a new one.
        core = core is not null && servers.Any(server => core.CanUse(server) && !NoticeEntry.Is(server)) ? core : ClientCore.Xray;
        servers = core.IsOldXray ? [.. servers.Select(server => server with { Fragment = null })] : servers;
        ProfilePlan plan = ProfilePlan.For(core, servers, direct, mode) with { UpdateHosts = updateHosts ?? [] };

        // A single entry, such as a notice, is shown by its own name.
        IEnumerable<FailoverGroup> groups = plan.Servers.Count() == 1 ? plan.Groups.TakeLast(1) : plan.Groups;
        return new JsonArray(
        [
            .. groups.Take(1 + (MaxDirectEntries / (plan.Direct.Domains.Count + plan.Direct.Networks.Count)))
                .Select(group => Configure(group, plan.Direct, core, mode, XrayUpdateRoute.For(group, plan))),
        ]);
    }

    /// <summary>One config, which fails over between the members if there are several.</summary>
    public static JsonObject Configure(
        FailoverGroup group, DirectSites direct, ClientCore core, FailoverMode mode = FailoverMode.Economical,
        XrayUpdateRoute? updates = null)
    {
        var routing = new XrayRouting(core);
        JsonObject? observatory = group.Members.Count > 1 ? XrayFailover.Add(routing, group.Members, core, mode) : null;
        if (observatory is null)
        {
            routing.AddServer(group.Members[0], "01");
        }

        if (direct.Domains.Count > 0)
        {
            routing.AddRule([]).With("domain", [.. direct.Domains.Select(domain => $"domain:{domain}")]).With("outboundTag", Direct);
        }

        updates?.AddTo(routing, observatory);
        routing.AddRule([]).With("ip", [.. ProfilePlan.PrivateNetworks, .. direct.Networks]).With("outboundTag", Direct);
        if (observatory is not null)
        {
            routing.AddRule([]).With("network", "tcp,udp").With("balancerTag", ProfilePlan.Auto);
        }

        routing.AddOutbound(Direct, "freedom");
        return new JsonObject
        {
            ["remarks"] = group.Name,
            ["log"] = new JsonObject { ["loglevel"] = "warning" },
            ["dns"] = new JsonObject { ["servers"] = new JsonArray("1.1.1.1", "8.8.8.8") },
            ["inbounds"] = new JsonArray(Listen("socks", 10_808, new JsonObject { ["udp"] = true }), Listen("http", 10_809, [])),
            ["outbounds"] = routing.Outbounds,

            // Sniffing replaces addresses with names, which match the operator's networks only after a lookup.
            ["routing"] = new JsonObject
            {
                ["domainStrategy"] = direct.Networks.Count > 0 ? "IPOnDemand" : "AsIs", ["rules"] = routing.Rules,
            }.With("balancers", observatory is null ? null : routing.Balancers),
        }.With("observatory", observatory);
    }

    private static JsonObject Listen(string protocol, int port, JsonObject settings) => new()
    {
        ["tag"] = protocol, ["listen"] = "127.0.0.1", ["port"] = port, ["protocol"] = protocol, ["settings"] = settings,
        ["sniffing"] = new JsonObject { ["enabled"] = true, ["destOverride"] = new JsonArray("http", "tls") },
    };
}
