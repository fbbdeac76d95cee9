using System.Net.Security;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Servers;

/// <summary>Xray alone, with Vision and XHTTP on port 443, the fleet's users and key, and a REALITY target on another machine.</summary>
internal static class BareXray
{
    /// <returns>The target.</returns>
    public static async Task<WebApplication> StartAsync(
        NetworkFleet fleet,
        CappedFleet capped,
        Machine machine,
        CancellationToken cancellationToken
    )
    {
        string pem = DefaultFleet.CreateCertificate();
        var tls = new TlsHandshakeCallbackOptions
        {
            OnConnectionState = SiteServer.ContextOf(pem),
            OnConnection = handshake =>
                new(new SslServerAuthenticationOptions { ServerCertificateContext = (SslStreamCertificateContext)handshake.State! }),
        };
        WebApplication target = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(NetworkWorld.Border, 443, port => port.UseHttps(tls)));
        await target.StartAsync(cancellationToken);

        JsonNode reality = capped.ReadReality();
        string file = Path.Combine(fleet.Folder, "bare.json");
        string config = $$"""
            {
              "log": { "access": "none" },
              "inbounds": [{
                "port": 443, "protocol": "vless", "sniffing": { "enabled": true },
                "settings": { "clients": [{{Clients("xtls-rprx-vision")}}], "decryption": "none", "fallbacks": [{ "dest": "@xhttp" }] },
                "streamSettings": { "security": "reality", "realitySettings": {
                  "target": "{{NetworkWorld.Border}}:443", "serverNames": ["{{DefaultFleet.Domain}}"],
                  "privateKey": "{{reality["privateKey"]}}", "shortIds": {{reality["shortIds"]}}
                } }
              }, {
                "listen": "@xhttp", "protocol": "vless", "streamSettings": { "network": "xhttp" },
                "settings": { "clients": [{{Clients("")}}], "decryption": "none" }
              }],
              "outbounds": [{
                "protocol": "freedom", "settings": { "redirect": "{{Website.Place}}", "finalRules": [{ "action": "allow" }] }
              }]
            }
            """;
        await File.WriteAllTextAsync(file, config, cancellationToken);
        ChildProcess xray = await fleet.Launcher.StartAsync("bare", machine.Run(capped.GroupOf(machine).Run("xray", "run", "-c", file)));
        await NetworkFleet.ExpectAsync(
            "bare Xray runs",
            () => Task.FromResult(Apps.HasStarted(xray)),
            CappedFleet.Timeout,
            cancellationToken
        );
        return target;
    }

    private static string Clients(string flow) =>
        string.Join(
            ',',
            from user in Enumerable.Range(0, CappedFleet.Users)
            select $$"""{ "id": "{{CappedFleet.IdOf(user)}}", "email": "user{{user}}", "flow": "{{flow}}" }"""
        );
}
