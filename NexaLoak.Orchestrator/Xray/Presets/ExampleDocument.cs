namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>The VPN config for a new fleet: VLESS over TLS for all users, with subscriptions.</summary>
internal static class ExampleDocument
{
    /// <summary>The config, which is also the first example in <c>docs/guides/vpn-config.md</c>.</summary>
    public const string Text = """
        {
          "inbounds": [{
            "tag": "users", "port": "${port}", "protocol": "vless",
            "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
            "streamSettings": {
              "network": "tcp", "security": "tls",
              "tlsSettings": { "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] }
            }
          }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }]
        }
        """;
}
