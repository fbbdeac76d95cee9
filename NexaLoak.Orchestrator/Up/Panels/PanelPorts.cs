using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Gives a panel's config the ports of its subscription URLs.</summary>
internal static class PanelPorts
{
    private static readonly int[] HttpsPorts = [FleetPorts.Vpn, 2096, 8443, 2083, 2053, 2087];

    /// <summary>
    /// Adds an inbound that passes the panel's subscription port to the node's site. Unlike the site's own port, it closes with the engine,
    /// so the panel can get it back. The fleet's own URLs need a public port with TLS, which is added if there is none.
    /// </summary>
    public static void AddSubscriptions(PanelSetup setup, ServerFacts server)
    {
        if (setup.Subscription is { } old)
        {
            // The engine may not create the panel's socket, so systemd passes its connections on to a local port.
            int port = old.IsSocket ? FreePort(Enumerable.Range(old.Port, 1_000)) : old.Port;
            string listen =
                old.IsSocket ? "127.0.0.1"
                : old.IsLocal ? old.Listen
                : "";
            JsonObject inbound = SiteInbound("panel-subscriptions", port, old.IsTls ? old.Certificate : null, old.Key);
            setup.Config.AddInbound(inbound.With("listen", listen));
            setup.Subscription = old with { Port = port };
            if (old.IsLocal)
            {
                setup.Notes.Add($"For old subscription URLs, each new server needs your reverse proxy, leading to {listen}, port {port}.");
            }
        }

        if (!WebPort.In(setup.Config, vpnPort: 0, address: "").Any(port => port is { IsPublic: true, IsTls: true, HasSubscriptions: true }))
        {
            int port = FreePort(HttpsPorts.Concat(Enumerable.Range(8444, 1_000)));
            setup.Config.AddInbound(SiteInbound("subscriptions", port, "${tls}", "${tls}"));
            setup.Notes.Add($"New subscription URLs use TCP port {port}. Open it if the hosting company has a firewall.");
        }

        int FreePort(IEnumerable<int> ports) =>
            ports.First(port => !InboundPorts.In(setup.Config)(port) && server.ListenerOn(port) is null);
    }

    /// <summary>The public TCP ports, one of which becomes <c>vpn.port</c>. The best one is the first.</summary>
    public static int[] Candidates(PanelSetup setup) =>
        [
            .. setup
                .Inbounds.Where(inbound => !inbound.Listener.IsLocal && inbound.Networks.Contains("tcp"))
                .OrderByDescending(inbound =>
                    (setup.UserInbounds.Contains(inbound), inbound.FixedPort == FleetPorts.Vpn, inbound.CanFallBack)
                )
                .Select(inbound => inbound.FixedPort)
                .OfType<int>(),
        ];

    private static JsonObject SiteInbound(string tag, int port, string? certificate, string key)
    {
        JsonObject inbound = PanelLinks.ParseObject(
            """{ "protocol": "vless", "settings": { "clients": [], "decryption": "none", "fallbacks": [{ "dest": "${site}" }] } }"""
        );
        inbound.With("tag", tag).With("port", port);
        if (certificate is not null)
        {
            JsonNode files = new JsonObject { ["certificateFile"] = certificate, ["keyFile"] = key };
            inbound["streamSettings"] = new JsonObject
            {
                ["security"] = "tls",
                ["tlsSettings"] = new JsonObject { ["certificates"] = new JsonArray(files) },
            };
        }

        return inbound;
    }
}
