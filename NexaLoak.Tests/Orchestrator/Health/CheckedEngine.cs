using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>A real engine, a target and the check, all on loopback.</summary>
internal sealed class CheckedEngine : IVpnEngine, IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("nexaloak-check-").FullName;
    private readonly ChildLauncher _launcher = new();
    private readonly Socket _silentResolver = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly int _targetPort = Alone.FreePort();
    private readonly Engine _engine;
    private readonly VpnSite _site;
    private readonly CheckClient _client;
    private WebApplication? _target;
    private ChildProcess? _server;
    private int _requests;

    public CheckedEngine(Engine engine)
    {
        _engine = engine;
        _silentResolver.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _site = new VpnSite("n1", IPAddress.Loopback, _folder, _folder, []) { CheckUser = () => User };
        _client = new CheckClient(_site, this, _launcher, TimeProvider.System, NullLogger<CheckClient>.Instance);
        Host = new FakeHost(_folder);
    }

    public bool IsXray => _engine.Kind is EngineKind.Xray;

    public string User { get; } = Guid.NewGuid().ToString();

    public FakeHost Host { get; }

    public int Pid => _server!.Pid;

    /// <summary>How many requests have reached the target.</summary>
    public int Requests => Volatile.Read(ref _requests);

    /// <summary>The networks that users cannot reach. By default the target is not among them.</summary>
    public IReadOnlyList<string> Inside { get; init; } = ["192.0.2.0/24"];

    /// <summary>What the system's resolver returns; <c>null</c> for an error.</summary>
    public IPAddress? Resolved { get; init; }

    public PublishedPaths Paths { get; set; } = PublishedPaths.None;

    /// <summary>A VLESS, VMess or Trojan inbound for the fleet's users.</summary>
    public static JsonObject Inbound(string tag, string protocol = "vless", JsonNode? stream = null) =>
        new()
        {
            ["tag"] = tag,
            ["listen"] = "127.0.0.1",
            ["port"] = Alone.FreePort(),
            ["protocol"] = protocol,
            ["settings"] = new JsonObject
            {
                ["clients"] = new JsonArray(new JsonObject { [protocol == "trojan" ? "password" : "id"] = "${user}" }),
                ["decryption"] = "none",
            },
            ["streamSettings"] = stream,
        };

    /// <summary>The target's URL. It answers with the status in the path.</summary>
    public Uri Target(string host = "127.0.0.1", int status = 204) => new($"http://{host}:{_targetPort}/{status}");

    /// <summary>Stream settings with a self-signed certificate that is valid for two days.</summary>
    public JsonObject Tls(string name = SiteCertificate.Domain, int endsInDays = 1)
    {
        string file = Path.Combine(_folder, Path.GetRandomFileName());
        File.WriteAllText(file, SelfSigned.Pem(name, firstDay: endsInDays - 2, lastDay: endsInDays));
        var files = new JsonObject { ["certificateFile"] = file, ["keyFile"] = file };
        return new JsonObject
        {
            ["security"] = "tls",
            ["tlsSettings"] = new JsonObject { ["certificates"] = new JsonArray(files) },
        };
    }

    /// <summary>A Hysteria2 inbound for the fleet's users, with a self-signed certificate.</summary>
    public JsonObject Hysteria(string mask = "", int endsInDays = 1)
    {
        string file = (string)Tls(endsInDays: endsInDays)["tlsSettings"]!["certificates"]![0]!["keyFile"]!;
        return JsonNode.Parse(HysteriaInbound.Of($"\"listen\": \"127.0.0.1\", \"port\": {Alone.FreePort()}", mask, file))!.AsObject();
    }

    /// <summary>Starts the target and the engine. The engine's resolver never answers.</summary>
    public async Task StartAsync(JsonObject[] inbounds, string firstOutbound = """{ "protocol": "freedom" }""")
    {
        await StartTargetAsync();
        var resolver = new JsonObject { ["address"] = "127.0.0.1", ["port"] = ((IPEndPoint)_silentResolver.LocalEndPoint!).Port };
        var root = new JsonObject
        {
            ["dns"] = new JsonObject { ["servers"] = new JsonArray(resolver) },
            ["inbounds"] = new JsonArray(inbounds),
            ["outbounds"] = new JsonArray(JsonNode.Parse(firstOutbound)),
        };
        UserSeat.SetApart(root);
        ConfigurationMerger.Merge(root, Inside, IsXray ? new FinalRulesGuard() : new SecondPassGuard(User));
        if (IsXray && root["outbounds"]![0] is JsonObject first && first.Text("protocol") == "freedom")
        {
            // By default Xray blocks private addresses itself, and uses the system's resolver.
            first.Part("settings").Items("finalRules").Add(new JsonObject { ["action"] = "allow" });
            first.Part("streamSettings").Part("sockopt")["domainStrategy"] = "ForceIPv4";
        }

        CheckAccess.Add(root, User);
        await File.WriteAllTextAsync(Host.File, UserLists.Write(root, FleetUsers.None.Served(0)));
        _server = await _launcher.StartAsync("engine", _engine.Run(Host.File));
        await Eventually.Holds(
            () => _server.Exited.IsCompleted || _server.LastLines.Any(line => line.EndsWith(" started", StringComparison.Ordinal)),
            "the engine starts"
        );
        Assert.That(_server.Exited.IsCompleted, Is.False, string.Join('\n', _server.LastLines));
    }

    public Task StopAsync() => _server!.KillAsync();

    public EndToEndCheck Check(params Uri[] targets)
    {
        var site = new CheckSite(SiteCertificate.Domain, targets)
        {
            Paths = () => Paths,
            Resolve = _ =>
                Resolved is null ? Task.FromException<IPAddress[]>(new SocketException()) : Task.FromResult<IPAddress[]>([Resolved]),
        };
        return new EndToEndCheck(
            site,
            new CheckOptions(),
            Settings,
            _site,
            new RunningConfiguration(Host),
            _client,
            Supervisor(),
            TimeProvider.System
        );
    }

    public EngineSupervisor Supervisor() =>
        new(Settings, Host, new VpnReporter(Settings), TimeProvider.System, NullLogger<EngineSupervisor>.Instance);

    public EngineWatchdog Watchdog(EngineSupervisor supervisor, CheckOptions options) =>
        new(
            Settings,
            _site,
            supervisor,
            new(new(TimeProvider.System, NullLogger<OpenSessions>.Instance), TimeProvider.System, NullLogger<EngineLoad>.Instance),
            new OpenSessions(TimeProvider.System, NullLogger<OpenSessions>.Instance),
            new VpnReporter(Settings),
            options,
            TimeProvider.System,
            NullLogger<EngineWatchdog>.Instance
        );

    /// <summary>Repeats rounds until one has these results, since a loaded machine may cause a timeout.</summary>
    /// <param name="target">The target.</param>
    /// <param name="expected">"INBOUND STAGE" for each result of a request, and for each unchecked inbound.</param>
    public async Task<IReadOnlyList<CheckResult>> ExpectAsync(Uri target, params string[] expected)
    {
        EndToEndCheck check = Check(target);
        CheckRound round = null!;
        await Eventually.ReadsAsync(
            async () => string.Join('\n', (round = await check.RunRoundAsync(CancellationToken.None)).Results),
            _ =>
                !round.IsInconclusive
                && round
                    .Results.Where(result => result.IsRequest || result.Target.Length == 0)
                    .Select(result => $"{result.Inbound} {result.Stage}")
                    .SequenceEqual(expected),
            string.Join(", ", expected)
        );
        return round.Results;
    }

    public Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken) =>
        Task.FromResult((_engine.Run(file), IsXray));

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_target?.DisposeAsync() ?? ValueTask.CompletedTask);
        _launcher.Dispose();
        _silentResolver.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private VpnSettings Settings => new(443) { Run = VpnRun.Child, Engine = _engine.Kind };

    private async Task StartTargetAsync()
    {
        _target = StubServer.Build(_targetPort);
        _target.Run(context =>
        {
            Interlocked.Increment(ref _requests);
            context.Response.StatusCode = int.Parse(context.Request.Path.Value![1..], System.Globalization.CultureInfo.InvariantCulture);
            return Task.CompletedTask;
        });
        await _target.StartAsync();
    }
}
