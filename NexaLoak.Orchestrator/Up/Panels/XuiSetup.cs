using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Reads the settings of 3x-ui, all of which are in its database.</summary>
internal static class XuiSetup
{
    // What the panel does until the operator saves a template. The fleet itself blocks private networks.
    private const string DefaultTemplate = """
        {
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }, { "tag": "blocked", "protocol": "blackhole" }],
          "routing": { "rules": [{ "type": "field", "protocol": ["bittorrent"], "outboundTag": "blocked" }] }
        }
        """;

    private static readonly string[] PeerFields = ["email", "publicKey", "allowedIPs", "preSharedKey", "keepAlive"];

    /// <summary>The path of the database; <c>null</c> if it is not SQLite.</summary>
    public static string? DatabaseOf(PanelWorkspace panel) =>
        panel.Variable("XUI_DB_TYPE", "sqlite").StartsWith("sqlite", StringComparison.OrdinalIgnoreCase)
            ? Path.Combine(panel.Variable("XUI_DB_FOLDER", "/etc/x-ui"), "x-ui.db")
            : null;

    public static PanelSetup Read(PanelDatabase database, PanelWorkspace panel, ServerFacts server)
    {
        JsonObject config = PanelLinks.ParseObject(Setting("xrayTemplateConfig", DefaultTemplate));
        string programs = panel.Variable("XUI_BIN_FOLDER", "bin");
        var setup = new PanelSetup(config, programs, $"{programs}/xray-linux-");
        config.Part("routing").Items("rules").RemoveAll(rule => $"{rule?["enabled"]}" == "false");
        foreach (JsonElement row in database.Rows("inbounds").Where(row => row.Flag("enable") != false))
        {
            AddInbound(setup, row, database);
        }

        foreach (JsonElement list in database.Rows("outbound_subscriptions").Where(row => row.Flag("enabled") == true))
        {
            AddOutbounds(setup, list, database);
        }

        // The default has changed between versions, so the open port decides.
        int port = int.Parse(Setting("subPort", "2096"), CultureInfo.InvariantCulture);
        if (Setting("subEnable", server.ListenerOn(port) is null ? "false" : "true") == "true")
        {
            string host = Setting("subDomain", PanelSubscription.HostOf(Setting("subURI")));
            setup.Subscription = new(
                Setting("subListen"),
                port,
                Setting("subCertFile"),
                Setting("subKeyFile"),
                host,
                Setting("subPath", "sub")
            )
            {
                Url = Setting("subURI"),
                FixedPaths =
                [
                    (Setting("subJsonPath", "json"), SubscriptionForm.Xray),
                    (Setting("subClashPath", "clash"), SubscriptionForm.Clash),
                ],
            };
        }

        return setup;

        string Setting(string key, string otherwise = "") =>
            Encoding.UTF8.GetString(database.Cell("SELECT value FROM settings WHERE key = ?", key)).NullIfEmpty() ?? otherwise;
    }

    private static void AddInbound(PanelSetup setup, JsonElement row, PanelDatabase database)
    {
        string tag = XuiInbounds.TagOf(row);
        if (row.Has("nodeId") || row.Keyword("protocol") == "mtproto")
        {
            setup.Losses.Add(
                $"The inbound {tag} is left out, because {(row.Has("nodeId") ? "it is on another server" : "Xray has no MTProto")}."
            );
            return;
        }

        var inbound = new Inbound(XuiInbounds.Read(row, database));
        if (PanelSetup.IsSupported(inbound) && !HasOneKey(inbound, row, database))
        {
            setup.UserInbounds.Add(inbound);
        }
        else
        {
            inbound = new Inbound(XuiInbounds.Read(row, database, withClients: true));
            if (inbound.Settings["clients"] is JsonArray clients)
            {
                clients.RemoveAll(client =>
                    $"{client?["enable"]}" == "false"
                    || database.Row("client_traffics", "email", $"{client?["email"]}").Flag("enable") == false
                );
                setup.Losses.Add($"The inbound {tag} keeps its present clients, but without limits, and subscriptions do not list it.");
                MoveClientsToPeers(inbound, clients);
            }
        }

        setup.Config.AddInbound(inbound.Json);
    }

    // Old versions give all users of Shadowsocks 2022 the inbound's own key, which stops working once it has a client.
    private static bool HasOneKey(Inbound inbound, JsonElement row, PanelDatabase database) =>
        Shadowsocks2022.CipherOf(inbound).Length > 0 && XuiInbounds.Read(row, database, withClients: true)["settings"]?["clients"] is null;

    // The panel stores the peers of WireGuard as clients, with their private keys, and Xray reads only peers.
    private static void MoveClientsToPeers(Inbound inbound, JsonArray clients)
    {
        if (inbound.Protocol == "wireguard")
        {
            IEnumerable<JsonNode> peers = clients
                .OfType<JsonObject>()
                .Select(client => PeerFields.Aggregate(new JsonObject(), (peer, field) => peer.With(field, client[field]?.DeepClone())));
            inbound.Settings["peers"] = new JsonArray([.. peers]);
            inbound.Settings.Remove("clients");
        }
    }

    private static void AddOutbounds(PanelSetup setup, JsonElement list, PanelDatabase database)
    {
        ReadOnlySpan<byte> fetched = database.Cell(
            "SELECT last_fetched_outbounds FROM outbound_subscriptions WHERE id = ?",
            list.Exact("id")
        );
        JsonArray outbounds = setup.Config.Items("outbounds");
        int position = list.Flag("prepend") == true ? 0 : outbounds.Count;
        foreach (JsonNode? outbound in JsonNode.Parse(fetched.IsEmpty ? "[]"u8 : fetched) as JsonArray ?? [])
        {
            outbounds.Insert(position++, outbound?.DeepClone());
        }

        setup.Notes.Add("Outbounds that the panel fetched from a subscription are copied as they are now, and are not updated.");
    }
}
