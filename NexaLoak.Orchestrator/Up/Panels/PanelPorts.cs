using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Gives a panel's config the ports and addresses of its links and subscription URLs.</summary>
internal static class PanelPorts
{
    private static readonly int[] HttpsPorts = [FleetPorts.Vpn, 2096, 8443, 2083, 2053, 2087];

    /// <summary>
    /// Adds an inbound that passes the panel's subscription port to the node's site. Unlike the site's own port, it closes with the engine,
    /// so the panel can get it back. The fleet's own URLs need a public port with TLS, which is added if there is none.
    /// </summary>
    public static void AddSubscriptions(PanelSetup setup, ServerFacts server)
    {
        if (setup.Subscription is { Listen: ['/', ..] socket })
        {
            setup.Losses.Add($"Old subscription URLs stop working until the proxy for {socket} leads to the fleet's subscription port.");
            setup.Subscription = null;
        }

        if (setup.Subscription is { } old)
        {
            JsonObject inbound = SiteInbound("panel-subscriptions", old.Port, old.IsTls ? old.Certificate : null, old.Key);
            setup.Config.Items("inbounds").Add((JsonNode)inbound.With("listen", ServerSettings.IsLocal(old.Listen) ? old.Listen : ""));
        }

        if (!WebPort.In(setup.Config, vpnPort: 0, address: "").Any(port => port is { IsPublic: true, IsTls: true, HasSubscriptions: true }))
        {
            Func<int, bool> isTaken = InboundPorts.In(setup.Config);
            int port = HttpsPorts.Concat(Enumerable.Range(8444, 1_000)).First(one => !isTaken(one) && server.ListenerOn(one) is null);
            setup.Config.Items("inbounds").Add((JsonNode)SiteInbound("subscriptions", port, "${tls}", "${tls}"));
            setup.Notes.Add($"New subscription URLs use TCP port {port}. Open it if the hosting company has a firewall.");
        }
    }

    /// <summary>Keeps the CDN, relay or reverse proxy through which the panel's links lead.</summary>
    /// <param name="setup">The panel's setup.</param>
    /// <param name="own">The fleet's name and the server's addresses.</param>
    public static void AddEndpoints(PanelSetup setup, string[] own)
    {
        foreach (JsonObject inbound in setup.UserInbounds)
        {
            JsonObject[] endpoints = [.. setup.Endpoints.Where(one => one.Tag == inbound.Text("tag")).Select(one => one.Endpoint)];
            Array.ForEach(endpoints, endpoint => Simplify(endpoint, inbound, own));
            if (endpoints.DistinctBy(endpoint => endpoint.ToJsonString()).Count() is > 1 and var count)
            {
                setup.Losses.Add($"The panel lists the inbound {inbound["tag"]} under {count} hosts. Subscriptions keep only the first.");
            }

            // Behind a fallback, the outer inbound is the endpoint.
            bool isFallback = setup.Inbounds.SelectMany(Fallbacks.Of).Any(fallback => Fallbacks.LeadsTo(fallback["dest"], inbound));
            if (
                endpoints is [var first, ..]
                && (first["address"] is not null || (!isFallback && (first["port"] ?? first["security"]) is not null))
            )
            {
                first["port"] ??= isFallback ? FleetPorts.Vpn : PortOf(inbound);
                inbound.Part(FleetOptions.Key)["public"] = first;
                string place = $"{first.Text("address") ?? "a proxy on each server"}, port {first["port"]}";
                setup.Notes.Add(
                    $"The links of the inbound {inbound["tag"]} keep leading through {place}, which the fleet does not manage."
                );
            }
        }
    }

    /// <summary>The public TCP ports, one of which becomes <c>vpn.port</c>. The best one is the first.</summary>
    public static int[] Candidates(PanelSetup setup) =>
        [
            .. setup
                .Inbounds.Where(inbound =>
                    !ServerSettings.IsLocal(inbound.Text("listen")) && PublicPorts.NetworksOf(inbound).Contains("tcp")
                )
                .OrderByDescending(inbound =>
                    (setup.UserInbounds.Contains(inbound), PortOf(inbound) == FleetPorts.Vpn, PageFallback.CanHave(inbound))
                )
                .Select(PortOf)
                .Where(port => port > 0),
        ];

    private static int PortOf(JsonObject inbound) => PortRange.Parse("tcp", $"{inbound["port"]}").FirstOrDefault()?.First ?? 0;

    // Leaves what differs from a link to the inbound itself.
    private static void Simplify(JsonObject endpoint, JsonObject inbound, string[] own)
    {
        (string Key, bool IsSame)[] settings =
        [
            ("address", own.Contains(endpoint.Text("address"), StringComparer.OrdinalIgnoreCase)),
            ("port", $"{endpoint["port"]}" == $"{inbound["port"]}"),
            ("security", endpoint.Text("security") == SecurityReader.SecurityOf(inbound)),
        ];
        Array.ForEach(Array.FindAll(settings, setting => setting.IsSame), setting => endpoint.Remove(setting.Key));
    }

    private static JsonObject SiteInbound(string tag, int port, string? certificate, string key)
    {
        JsonObject inbound = PanelLinks.ParseObject(
            """{ "protocol": "vless", "settings": { "clients": [], "decryption": "none", "fallbacks": [{ "dest": "${site}" }] } }"""
        );
        (inbound["tag"], inbound["port"]) = (tag, port);
        if (certificate is not null)
        {
            JsonNode files = new JsonObject { ["certificateFile"] = certificate, ["keyFile"] = key };
            inbound.Part("streamSettings").With("security", "tls").Part("tlsSettings").Items("certificates").Add(files);
        }

        return inbound;
    }
}
