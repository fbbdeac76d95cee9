namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Hysteria2 inbounds for the fleet's users, as JSON.</summary>
internal static class HysteriaInbound
{
    /// <summary>The <c>finalmask</c> of Salamander, with a leading comma.</summary>
    public const string Salamander = """, "finalmask": { "udp": [{ "type": "salamander", "settings": { "password": "pass w&rd" } }] }""";

    /// <summary>An inbound with the tag <c>hy2</c>.</summary>
    /// <param name="fields">Its port, and other fields.</param>
    /// <param name="stream">Further stream settings, with a leading comma.</param>
    /// <param name="certificate">The certificate's file.</param>
    /// <param name="key">The key's file.</param>
    public static string Of(string fields, string stream = "", string certificate = "${tls}", string? key = null) =>
        $$"""
            {
              "tag": "hy2", {{fields}}, "protocol": "hysteria", "settings": { "version": 2, "clients": [{ "auth": "${user}" }] },
              "streamSettings": {
                "network": "hysteria", "hysteriaSettings": { "version": 2 }, "security": "tls",
                "tlsSettings": { "certificates": [{ "certificateFile": "{{certificate}}", "keyFile": "{{key ?? certificate}}" }] }
                {{stream}}
              }
            }
            """;
}
