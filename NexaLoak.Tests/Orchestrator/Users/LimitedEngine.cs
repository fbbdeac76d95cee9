using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Benchmarks.Engines;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A real engine as a node runs it, with users 1 and 2, real clients and optionally nginx, all on loopback.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LimitedEngine : IAsyncDisposable
{
    /// <summary>The server's public address.</summary>
    public const string Address = "127.0.1.1";

    private const string RealityKey = "aGVyZS1hcmUtdGhpcnR5LXR3by10ZXN0LWJ5dGVzLiE";
    private const string Nginx = "/usr/sbin/nginx";
    private const string NginxStream = "/usr/lib/nginx/modules/ngx_stream_module.so";

    public static readonly FleetUsers Users = FleetUsers.None with
    {
        Users = FleetUsers.None.Users.AddRange(
            ((ulong[])[1, 2]).Select(n =>
                KeyValuePair.Create(
                    $"u{n}",
                    new FleetUser
                    {
                        Name = $"u{n}",
                        Number = n,
                        Id = IdOf(n),
                    }
                )
            )
        ),
    };

    private readonly TempDirectory _folder = new();
    private readonly ChildLauncher _launcher = new();
    private readonly SizedReplyServer _target = new(SelfSigned.Create(SiteCertificate.Domain));
    private readonly List<IAsyncDisposable> _owned = [];
    private readonly Dictionary<int, ChildProcess> _clients = [];
    private readonly int _port = Alone.FreePort();
    private readonly int _innerPort = Alone.FreePort();
    private readonly TrafficBook _book = new([], 1, _ => { });
    private readonly TrafficMeter _meter;
    private readonly VpnSettings _settings;
    private readonly VpnSite _site;
    private readonly EngineShelf _shelf;
    private readonly LocalDataPlane? _dataPlane;
    private ServerTraffic _reported = ServerTraffic.None;
    private long _counted;
    private IServiceHost _host;
    private JsonObject _filled = [];
    private EngineSupervisor? _supervisor;
    private RunningUsers? _running;

    private LimitedEngine(Engine engine, bool usesDataPlane)
    {
        _settings = new VpnSettings(_port)
        {
            Run = VpnRun.Child,
            Engine = engine.Kind,
            Program = engine.Program,
        };
        _site = new VpnSite("n1", IPAddress.Parse(Address), _folder.Path, _folder.Path, [])
        {
            UsersSocket = Path.Combine(_folder.Path, "api.sock"),
        };
        _shelf = new EngineShelf(_settings, _site, _launcher, new FleetState());

        // The clock stands still, so that no reading times out on a busy machine.
        _meter = new TrafficMeter(_site, _book, new ManualTimeProvider());
        _dataPlane = usesDataPlane ? new LocalDataPlane() : null;
        _host = NewHost();
        SiteCertificate.Write(_folder.Path);
        File.WriteAllText(Path.Combine(_folder.Path, "reality.key"), RealityKey);
    }

    public OpenSessions Sessions { get; } = new(TimeProvider.System, NullLogger<OpenSessions>.Instance);

    /// <summary>Changes the users of the running engine.</summary>
    public RunningUsers Running =>
        _running ??= new(
            _settings,
            _site,
            _host,
            Supervisor,
            Sessions,
            new(Sessions, TimeProvider.System, NullLogger<EngineLoad>.Instance),
            TimeProvider.System,
            NullLogger<RunningUsers>.Instance
        );

    private EngineSupervisor Supervisor =>
        _supervisor ??= new(_settings, _host, new VpnReporter(_settings), TimeProvider.System, NullLogger<EngineSupervisor>.Instance);

    /// <summary>Creates one, or skips the test if the engine is not installed.</summary>
    public static LimitedEngine Of(EngineKind kind, bool usesDataPlane = false) =>
        new(Installed.Require(kind is EngineKind.Xray), usesDataPlane);

    /// <summary>How many devices of a user are connected.</summary>
    public int DevicesOf(ulong user) => Sessions.DevicesOf(new HashSet<ulong> { user }).Count;

    /// <summary>Ends the connections of a user.</summary>
    public void Revoke(ulong user) => Sessions.Revoke(Users.Served(0).Keys.Where(label => FleetUsers.NumberIn(label) == user));

    /// <summary>Starts the engine, and returns the verdict on its last inbound.</summary>
    public async Task<InboundLimits> StartAsync(string inbounds, int? target = null)
    {
        var document = OperatorDocument.Parse(
            Fill(
                $$"""
                {
                  "inbounds": [{{inbounds}}],
                  "outbounds": [{
                    "protocol": "freedom", "settings": { "redirect": "127.0.0.1:{{target
                    ?? _target.Port}}", "finalRules": [{ "action": "allow" }] }
                  }]
                }
                """
            ),
            "the test"
        );
        var certificate = new CertificateFile(_site, new FakeCertificate());
        var configurator = new VpnConfigurator(_settings, _site, _launcher, _shelf, certificate, TimeProvider.System);
        FleetData fleet = FleetData.Empty with { Users = Users };
        await _host.ConfigureAsync(configurator.Merge(document, configurator.Inside(fleet), fleet), CancellationToken.None);
        await RestartAsync();
        _filled = configurator.Fill(document, fleet);
        return InboundLimits.Of(_filled.Inbounds.Last(), Address, _settings.Engine, VpnRun.Child);
    }

    /// <summary>Starts the engine again, and waits for its API.</summary>
    public async Task RestartAsync()
    {
        await _host.StartAsync(CancellationToken.None);
        await Eventually.HoldsAsync(() => _meter.ReadAsync(CancellationToken.None), "the engine starts");
    }

    /// <summary>Replaces the node of an engine in the data plane.</summary>
    public async Task AdoptAsync()
    {
        await _host.DisposeAsync();
        _host = NewHost();
        Assert.That(await ((DataPlaneHost)_host).AdoptAsync(), Is.True);
    }

    /// <summary>Starts nginx as an HTTP proxy on the public port, with this <c>location</c>.</summary>
    public Task StartHttpProxyAsync(string location)
    {
        string[] temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        return StartNginxAsync(
            Nginx,
            $$"""
            events {}
            http {
              access_log off; {{string.Concat(temporary.Select(one => $"{one}_temp_path <folder>/{one}; "))}}
              server {
                listen {{Address}}:<port>;
                location / { proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; {{location}} }
              }
            }
            """
        );
    }

    /// <summary>Starts nginx as a TCP proxy from the public port to the inner one.</summary>
    public Task StartTcpProxyAsync(bool sendsProxyProtocol) =>
        StartNginxAsync(
            NginxStream,
            $$"""
            load_module {{NginxStream}}; events {}
            stream {
              server { listen {{Address}}:<port>; proxy_pass 127.0.0.1:<inner>; proxy_protocol {{(sendsProxyProtocol ? "on" : "off")}}; }
            }
            """
        );

    /// <summary>Starts a client of a user at 127.0.0.<paramref name="device"/>, and returns its local port.</summary>
    public Task<int> StartClientAsync(ulong user, int device, string stream, string flow = "") =>
        StartClientAsync(
            $$"""
            {
              "protocol": "vless", "sendThrough": "127.0.{{device}}.1", "streamSettings": { {{stream}} },
              "settings": { "vnext": [{
                "address": "{{Address}}", "port": <port>, "users": [{ "id": "{{IdOf(user)}}", "encryption": "none", "flow": "{{flow}}" }]
              }] }
            }
            """
        );

    /// <summary>The same with the user's last profile entry, which has TLS. The local port takes TCP and UDP.</summary>
    public Task<int> StartAppAsync(ulong user, int device)
    {
        ClientServer entry = ClientServer.In(_filled, Users.Users[$"u{user}"], Address, SiteCertificate.Domain, "n1")[^1];
        JsonObject outbound = XrayOutbound.Of(entry, "app");
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_folder.Path, "site.crt"));
        outbound["streamSettings"]!["tlsSettings"]!["pinnedPeerCertSha256"] = certificate.GetCertHashString(HashAlgorithmName.SHA256);
        outbound["sendThrough"] = $"127.0.{device}.1";
        return StartClientAsync(outbound.ToJsonString(), "tcp,udp");
    }

    private async Task<int> StartClientAsync(string outbound, string networks = "tcp")
    {
        int port = Alone.FreePort();
        string file = Path.Combine(_folder.Path, $"client{port}.json");
        await File.WriteAllTextAsync(
            file,
            Fill(
                $$"""
                {
                  "inbounds": [{
                    "listen": "127.0.0.1", "port": {{port}}, "protocol": "dokodemo-door",
                    "settings": { "address": "site.test", "port": 443, "network": "{{networks}}" }
                  }],
                  "outbounds": [{{outbound}}]
                }
                """
            )
        );

        // With several threads, Xray's XHTTP client can read a buffer's length after it has sent the buffer, and then sends it again.
        ChildProcess client = await _launcher.StartAsync("a client", ["env", "GOMAXPROCS=1", .. _shelf.Running!.Run(file)]);
        _owned.Add(client);
        _clients[port] = client;
        return port;
    }

    /// <summary>Starts such a client, and opens a connection through it.</summary>
    public async Task<SslStream> ConnectAsync(ulong user, int device, string stream, string flow = "") =>
        await ConnectAsync(await StartClientAsync(user, device, stream, flow));

    /// <summary>Opens a connection through the client with a local port.</summary>
    public async Task<SslStream> ConnectAsync(int port)
    {
        SslStream? connection = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                // Matches earlier requests to their sockets now. Later, one with a forwarded address could claim this socket too.
                _ = DevicesOf(1);
                return _clients[port].Exited.IsCompleted || (connection = await SizedReplies.TryConnectAsync(port)) is not null;
            },
            "the user gets through"
        );
        Assert.That(connection, Is.Not.Null, string.Join('\n', _clients[port].LastLines));
        _owned.Add(connection!);
        Assert.That(await SizedReplies.TryGetAsync(connection!), Is.True);
        return connection!;
    }

    /// <summary>Starts a user's Shadowsocks client, and returns a socket whose packets pass through it.</summary>
    public async Task<UdpClient> CallAsync(ulong user, string server)
    {
        int port = Alone.FreePort();
        string file = Path.Combine(_folder.Path, $"client{port}.json");
        string configuration = $$"""
            {
              "inbounds": [{
                "listen": "127.0.0.1", "port": {{port}}, "protocol": "dokodemo-door",
                "settings": { "address": "192.0.2.1", "port": 3478, "network": "udp" }
              }],
              "outbounds": [{
                "protocol": "shadowsocks",
                "settings": { "servers": [{ "address": "{{server}}", "port": <port>, "method": "aes-128-gcm", "password": "{{IdOf(
                user
            )}}" }] }
              }]
            }
            """;
        await File.WriteAllTextAsync(file, Fill(configuration));
        _owned.Add(await _launcher.StartAsync("a client", _shelf.Running!.Run(file)));
        return new UdpClient("127.0.0.1", port);
    }

    /// <summary>Reads the engine's counters, and returns all that users have received so far.</summary>
    public async Task<long> CountAsync()
    {
        await _meter.ReadAsync(CancellationToken.None);
        while (_book.Next(_reported) is { } report)
        {
            _counted += report.Parts.Sum(part => (long)part.Down);
            _reported = _reported with { Epoch = report.Epoch, Number = report.Number };
        }

        return _counted;
    }

    /// <summary>What users have received by the engine's own counters.</summary>
    public async Task<long> CountedByEngineAsync()
    {
        var book = new TrafficBook([], 1, _ => { });
        using var meter = new TrafficMeter(_site, book, new ManualTimeProvider());
        await meter.BeginAsync();
        Assert.That(await meter.ReadAsync(CancellationToken.None), Is.True);
        return (long)book.Uncounted(ServerTraffic.None).Down;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable one in _owned)
        {
            await one.DisposeAsync();
        }

        await _host.DisposeAsync();
        await (_dataPlane?.DisposeAsync() ?? ValueTask.CompletedTask);
        _supervisor?.Dispose();
        _meter.Dispose();
        _target.Dispose();
        _launcher.Dispose();
        _folder.Dispose();
    }

    private static string IdOf(ulong user) => $"00000000-0000-4000-8000-00000000000{user}";

    private async Task StartNginxAsync(string requiredFile, string configuration)
    {
        Prerequisites.Require(File.Exists(requiredFile), "nginx", $"{requiredFile} is missing (Debian: nginx, libnginx-mod-stream).");

        string file = Path.Combine(_folder.Path, "nginx.conf");
        await File.WriteAllTextAsync(file, Fill($"daemon off; master_process off; pid <folder>/nginx.pid; {configuration}"));
        _owned.Add(await _launcher.StartAsync("nginx", [Nginx, "-e", "stderr", "-c", file]));
    }

    private IServiceHost NewHost() =>
        _dataPlane is null
            ? new ChildHost(_site, _launcher, _shelf, Sessions, _meter, new EngineLog(NullLogger<EngineLog>.Instance))
            : new DataPlaneHost(_site, _dataPlane.Client, _shelf, Sessions, _meter, new AdoptedConfiguration());

    private string Fill(string text) =>
        text.Replace("<port>", _port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("<inner>", _innerPort.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("<target>", _target.Port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("<folder>", _folder.Path, StringComparison.Ordinal)
            .Replace("<publicKey>", ClientServer.PublicKeyOf(RealityKey), StringComparison.Ordinal);
}
