using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>The reserves of the REALITY preset. With them, no port, name, fingerprint or protocol is shared by all paths.</summary>
internal static class PresetReserves
{
    /// <summary>An HTTPS port that networks commonly let through, and that no common panel uses.</summary>
    public const int Port = 2087;

    private const int OtherPort = 2083;
    private const int Syllables = 5;
    private const int PasswordBytes = 16;
    private const string TlsSocket = "@tls-reserve-${node}-${port}";
    private const string Consonants = "bdfgklmnprstvz";
    private const string Vowels = "aeiou";

    // Salamander hides the name in the QUIC handshake.
    private const string Inbounds = """
        [{
          "tag": "reserve", "port": 0, "protocol": "vless", "nexaloak": { "reserve": true },
          "settings": { "clients": [{ "id": "${user}", "flow": "xtls-rprx-vision" }], "decryption": "none" },
          "streamSettings": { "network": "raw", "security": "reality" }
        }, {
          "tag": "hysteria2", "port": 0, "protocol": "hysteria", "nexaloak": { "reserve": true },
          "settings": { "version": 2, "clients": [{ "auth": "${user}" }] },
          "streamSettings": {
            "network": "hysteria", "hysteriaSettings": { "version": 2 }, "security": "tls",
            "tlsSettings": { "alpn": ["h3"], "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] },
            "finalmask": { "udp": [{ "type": "salamander", "settings": {} }] }
          }
        }]
        """;

    /// <summary>Their port in a fleet with this VPN port.</summary>
    public static int PortBeside(int vpnPort) => vpnPort == Port ? OtherPort : Port;

    /// <summary>Appends them to the preset's inbounds, of which the first has REALITY.</summary>
    public static void AddTo(JsonArray inbounds, RealityOptions options, int vpnPort)
    {
        // The name and the password differ between fleets, and stay the same for as long as the other links do.
        byte[] seed = SHA256.HashData(Encoding.UTF8.GetBytes($"{options.Path} {string.Join(' ', options.ShortIds)}"));
        JsonNode reality = new Inbound(inbounds[0]!.AsObject()).Reality!.DeepClone();
        reality["fingerprint"] = Fingerprints.Alternative;
        JsonNode[] reserves = [.. JsonNode.Parse(Inbounds)!.AsArray().Select(inbound => inbound!.DeepClone())];
        new Inbound(reserves[0].AsObject()).Stream["realitySettings"] = reality;
        new Inbound(reserves[1].AsObject()).Stream["finalmask"]!["udp"]![0]!["settings"]!["password"] = Convert.ToHexStringLower(
            seed[^PasswordBytes..]
        );
        foreach (JsonNode reserve in reserves)
        {
            reserve["port"] = options.ReservePort is { } kept && kept != vpnPort ? kept : PortBeside(vpnPort);
            inbounds.Add(reserve);
        }

        if (options.IsOwnSite)
        {
            // The fleet's site completes a handshake for any name. A third party may not.
            reality["serverNames"] = new JsonArray(NameFrom(seed));

            // As on the VPN port, ordinary TLS serves the apps that REALITY refuses. They try it before the costlier Hysteria2.
            JsonNode tls = inbounds
                .Single(inbound => new Inbound(inbound!.AsObject()).Listener.Text == $"{reality["target"]}")!
                .DeepClone();
            (tls["tag"], tls["listen"], reality["target"]) = ("tls-reserve", TlsSocket, TlsSocket);
            tls["nexaloak"] = new JsonObject { ["reserve"] = true };
            new Inbound(tls.AsObject()).SecuritySettings["fingerprint"] = Fingerprints.Alternative;
            inbounds.Insert(inbounds.Count - 1, tls);
        }
    }

    // Apps only send the name, so it needs no owner and no DNS record.
    private static string NameFrom(byte[] seed)
    {
        IEnumerable<string> syllables = seed.Chunk(2)
            .Take(Syllables)
            .Select(pair => $"{Consonants[pair[0] % Consonants.Length]}{Vowels[pair[1] % Vowels.Length]}");
        return $"www.{string.Concat(syllables)}.com";
    }
}
