using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Reads the settings of Marzban from its environment, its Xray config and its database.</summary>
internal static class MarzbanSetup
{
    /// <summary>The path of the database; <c>null</c> if it is not SQLite.</summary>
    public static string? DatabaseOf(PanelWorkspace panel) =>
        panel.Variable("SQLALCHEMY_DATABASE_URL", "sqlite:///db.sqlite3").Split(":///", 2) is [var scheme, var path]
        && scheme.StartsWith("sqlite", StringComparison.Ordinal)
            ? path.Split('?')[0]
            : null;

    public static async Task<JsonObject> ReadConfigAsync(PanelWorkspace panel, CancellationToken cancellationToken)
    {
        string path = panel.Variable("XRAY_JSON", PanelFile.MarzbanConfig);
        return PanelLinks.ParseObject(
            (await panel.ReadAsync(path, cancellationToken)).NullIfEmpty() ?? throw new InvalidDataException($"{path} is missing.")
        );
    }

    // Marzban has neither Hysteria2 nor Shadowsocks 2022, so such an inbound keeps the clients that its config lists.
    private static IEnumerable<Inbound> UserInbounds(JsonObject config, PanelWorkspace panel) =>
        config
            .Inbounds.Where(PanelSetup.IsSupported)
            .Where(inbound => inbound.Protocol != HysteriaInbounds.Protocol && Shadowsocks2022.CipherOf(inbound).Length == 0)
            .Where(inbound =>
                !panel.Variable("XRAY_EXCLUDE_INBOUND_TAGS").Split(' ', StringSplitOptions.RemoveEmptyEntries).Contains(inbound.Tag)
            );

    public static PanelSetup Read(PanelDatabase database, PanelWorkspace panel, JsonObject config)
    {
        var setup = new PanelSetup(
            config,
            panel.Variable("XRAY_ASSETS_PATH", "/usr/local/share/xray"),
            panel.Variable("XRAY_EXECUTABLE_PATH", "/usr/local/bin/xray")
        );
        setup.UserInbounds.AddRange(UserInbounds(config, panel));
        foreach (JsonElement user in database.Query("SELECT id, username FROM users"))
        {
            setup.Names[$"{user.Exact("id")}.{user.Exact("username")}"] = user.Exact("username");
        }

        foreach (JsonElement node in database.Rows("nodes").Where(node => node.Keyword("status") != "disabled"))
        {
            setup.Losses.Add(
                $"The Marzban node {node.Exact("address")} loses its panel. Stop it afterwards, and add it with 'nexaloak up'."
            );
        }

        // Without a certificate, Marzban accepts only local connections.
        (string certificate, string key) = (panel.Variable("UVICORN_SSL_CERTFILE"), panel.Variable("UVICORN_SSL_KEYFILE"));
        (string prefix, string path) = (panel.Variable("XRAY_SUBSCRIPTION_URL_PREFIX"), panel.Variable("XRAY_SUBSCRIPTION_PATH", "sub"));
        setup.Subscription = new(
            panel.Variable("UVICORN_UDS", certificate.Length > 0 ? panel.Variable("UVICORN_HOST") : $"{IPAddress.Loopback}"),
            int.Parse(panel.Variable("UVICORN_PORT", "8000"), CultureInfo.InvariantCulture),
            certificate,
            key,
            PanelSubscription.HostOf(prefix),
            path
        )
        {
            Url = prefix.Length > 0 ? $"{prefix.TrimEnd('/')}/{path.Trim('/')}/" : "",
        };
        return setup;
    }
}
