using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The real V2Ray, and configurations for it.</summary>
internal static class V2Ray
{
    public const string Program = "/usr/bin/v2ray";
    public const string User = "a3482e88-686a-4a58-8126-99c9df64b7bf";

    public static void Require() => Prerequisites.Program(Program);

    /// <summary>A document with one VLESS inbound for one user.</summary>
    public static JsonObject Document() => JsonNode.Parse($$"""
        {
          "log": { "loglevel": "warning" },
          "inbounds": [{
            "tag": "users", "listen": "${address}", "port": "${port}", "protocol": "vless",
            "settings": { "clients": [{ "id": "{{User}}", "email": "u1@example.com" }], "decryption": "none" }
          }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }]
        }
        """)!.AsObject();

    /// <summary>What a user runs: a SOCKS port whose traffic goes to a server, and UDP ports that lead to port 53 of an address each.</summary>
    public static string Client(int socksPort, IPEndPoint server, params (int Port, string Target)[] datagrams) => $$"""
        {
          "log": { "loglevel": "warning" },
          "inbounds": [
            {{string.Concat(datagrams.Select(one => $$"""
            { "listen": "127.0.0.1", "port": {{one.Port}}, "protocol": "dokodemo-door", "settings": { "address": "{{one.Target}}", "port": 53, "network": "udp" } },
            """))}}
            { "listen": "127.0.0.1", "port": {{socksPort}}, "protocol": "socks" }
          ],
          "outbounds": [{
            "protocol": "vless",
            "settings": { "vnext": [{ "address": "{{server.Address}}", "port": {{server.Port}}, "users": [{ "id": "{{User}}", "encryption": "none" }] }] }
          }]
        }
        """;
}
