using System.Buffers.Text;
using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Benchmarks.Engines;

/// <summary>A serving engine and its client.</summary>
internal sealed class MeasuredEngine(Engine engine, EngineTransport transport, DownloadSite site, ChildLauncher launcher, string folder)
    : IDomainCertificate,
        IAsyncDisposable
{
    private const string User = "00000000-0000-4000-8000-000000000001";
    private const string Certificates = """ "certificates": [{ "certificateFile": "${tls}", "keyFile": "${tls}" }] """;
    private const string Quic = """
        "network": "hysteria", "security": "tls", "finalmask": { "udp": [{ "type": "salamander", "settings": { "password": "bench" } }] }
        """;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private readonly IReadOnlyList<int> _ports = FreePorts.Find([IPAddress.Loopback], count: 2);
    private readonly string _realityKey = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));
    private ChildProcess? _server;
    private ChildProcess? _client;

    /// <inheritdoc/>
    public string Pem => site.Pem;

    private bool IsXray => engine.Kind is EngineKind.Xray;

    private string Flow => IsXray ? "xtls-rprx-vision" : "";

    /// <summary>Starts both.</summary>
    /// <param name="isBare">Whether the engine runs the VPN config as it is, instead of what a node makes of it.</param>
    /// <param name="maySplice">Whether Xray splices if a node would let it.</param>
    public async Task StartAsync(bool isBare, bool maySplice)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "reality.key"), _realityKey);
        var settings = new VpnSettings(_ports[0]) { Run = VpnRun.Child, Engine = engine.Kind };
        var server = new VpnSite("n1", IPAddress.Loopback, folder, folder, []) { UsersSocket = Path.Combine(folder, "api.sock") };
        var shelf = new EngineShelf(settings, server, launcher, new FleetState());
        var configurator = new VpnConfigurator(settings, server, launcher, shelf, new CertificateFile(server, this), TimeProvider.System);
        var user = new FleetUser
        {
            Name = "user",
            Number = 1,
            Id = User,
        };
        FleetData fleet = FleetData.Empty with { Users = FleetUsers.None with { Users = FleetUsers.None.Users.Add(user.Name, user) } };
        var document = OperatorDocument.Parse(Document(isBare ? User : "${user}"), "the benchmark");

        // The guard stays, except for the loopback network, where the site is.
        string[] blocked = [.. configurator.Inside(fleet).Where(network => !network.StartsWith("127.", StringComparison.Ordinal))];
        string config = isBare ? configurator.Fill(document, fleet).ToJsonString() : configurator.Merge(document, blocked, fleet);
        _server = await RunAsync("server", config, maySplice ? Splice.EnvironmentFor(config) : new() { ["XRAY_BUF_SPLICE"] = "off" });
        _client = await RunAsync("client", Client(), []);
    }

    /// <summary>Downloads on a new connection, and returns the serving engine's CPU seconds per GiB.</summary>
    public async Task<double> MeasureAsync(int bytes)
    {
        await using SslStream stream = await ConnectAsync();
        double before = CpuSeconds();
        await SizedReplyServer.DownloadAsync(stream, bytes);
        return (CpuSeconds() - before) * (1 << 30) / bytes;
    }

    public async ValueTask DisposeAsync()
    {
        await (_client?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private double CpuSeconds() => CpuTime.Of(_server!.Pid).Running.TotalSeconds;

    private async Task<SslStream> ConnectAsync()
    {
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(100))
        {
            try
            {
                return await site.ConnectAsync(_ports[1]);
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                if (Stopwatch.GetElapsedTime(began) > StartTimeout)
                {
                    throw new IOException(string.Join('\n', ["No connection:", .. _server!.LastLines, .. _client!.LastLines]), error);
                }
            }
        }
    }

    private async Task<ChildProcess> RunAsync(string name, string config, Dictionary<string, string> environment)
    {
        string file = Path.Combine(folder, $"{name}.json");
        await File.WriteAllTextAsync(file, config);
        return await launcher.StartAsync(name, engine.Run(file), environment);
    }

    private string Document(string user) =>
        $$"""
            {
              "inbounds": [{{(transport is EngineTransport.Hysteria ? HysteriaInbound(user) : VlessInbounds(user))}}],
              "outbounds": [{ "protocol": "freedom", "settings": { "finalRules": [{ "action": "allow" }] } }]
            }
            """;

    private static string HysteriaInbound(string user) =>
        $$"""
            {
              "listen": "127.0.0.1", "port": "${port}", "protocol": "hysteria",
              "settings": { "version": 2, "clients": [{ "auth": "{{user}}" }] },
              "streamSettings": { {{Quic}}, "hysteriaSettings": { "version": 2 }, "tlsSettings": { "alpn": ["h3"], {{Certificates}} } }
            }
            """;

    private string VlessInbounds(string user)
    {
        string security = IsXray
            ? $$"""
                "security": "reality", "realitySettings": {
                  "target": "127.0.0.1:{{site.Port}}", "serverNames": ["{{DownloadSite.Name}}"],
                  "privateKey": "${file:reality.key}", "shortIds": ["01"]
                }
                """
            : $$""" "security": "tls", "tlsSettings": { {{Certificates}} } """;
        string fallback = transport is EngineTransport.Xhttp ? """, "fallbacks": [{ "dest": "@xhttp-${port}", "xver": 1 }]""" : "";
        string front = $$"""
            {
              "listen": "127.0.0.1", "port": "${port}", "protocol": "vless", "streamSettings": { {{security}} },
              "settings": { "clients": [{ "id": "{{user}}", "flow": "{{Flow}}" }], "decryption": "none"{{fallback}} }
            }
            """;
        string xhttp = $$"""
            {
              "listen": "@xhttp-${port}", "protocol": "vless", "settings": { "clients": [{ "id": "{{user}}" }], "decryption": "none" },
              "streamSettings": { "network": "xhttp", "sockopt": { "acceptProxyProtocol": true } }
            }
            """;
        return transport is EngineTransport.Xhttp ? $"{front}, {xhttp}" : front;
    }

    private string Client() =>
        $$"""
            {
              "inbounds": [{
                "listen": "127.0.0.1", "port": {{_ports[1]}}, "protocol": "dokodemo-door",
                "settings": { "address": "127.0.0.1", "port": {{site.Port}} }
              }],
              "outbounds": [{{(transport is EngineTransport.Hysteria ? HysteriaOutbound() : VlessOutbound())}}]
            }
            """;

    private string HysteriaOutbound()
    {
        using var certificate = X509Certificate2.CreateFromPem(site.Pem);
        return $$"""
            {
              "protocol": "hysteria", "settings": { "version": 2, "address": "127.0.0.1", "port": {{_ports[0]}} },
              "streamSettings": {
                {{Quic}}, "hysteriaSettings": { "version": 2, "auth": "{{User}}" },
                "tlsSettings": { "alpn": ["h3"], "pinnedPeerCertSha256": "{{certificate.GetCertHashString(HashAlgorithmName.SHA256)}}" }
              }
            }
            """;
    }

    private string VlessOutbound()
    {
        (string network, string flow) = transport is EngineTransport.Xhttp ? ("xhttp", "") : ("tcp", Flow);
        string security = IsXray
            ? $$"""
                "security": "reality", "realitySettings": {
                  "serverName": "{{DownloadSite.Name}}", "fingerprint": "chrome",
                  "publicKey": "{{ClientServer.PublicKeyOf(_realityKey)}}", "shortId": "01"
                }
                """
            : """ "security": "tls", "tlsSettings": { "allowInsecure": true } """;
        return $$"""
            {
              "protocol": "vless", "streamSettings": { "network": "{{network}}", {{security}} },
              "settings": { "vnext": [{
                "address": "127.0.0.1", "port": {{_ports[0]}}, "users": [{ "id": "{{User}}", "encryption": "none", "flow": "{{flow}}" }]
              }] }
            }
            """;
    }
}
