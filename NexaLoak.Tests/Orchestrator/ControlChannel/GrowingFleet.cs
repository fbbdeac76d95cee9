using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A fleet of one founder that others join, all in processes and on addresses of their own.</summary>
internal sealed class GrowingFleet : IAsyncDisposable
{
    private const int LogLinesShown = 40;

    private static int _network = Random.Shared.Next(0, 10_000);

    private readonly CloudflareEmulator _cloud;
    private readonly FleetFiles _files;
    private readonly string _addresses;
    private readonly int _vpnPort;
    private readonly StatusClient _client = new(Eventually.Limit);
    private readonly Dictionary<int, ProgramRun> _runs = [];
    private readonly Dictionary<int, TcpListener> _services = [];

    private GrowingFleet(CloudflareEmulator cloud)
    {
        int network = Interlocked.Increment(ref _network) % 10_000;
        _addresses = string.Create(CultureInfo.InvariantCulture, $"127.{100 + (network / 100)}.{network % 100}");
        _cloud = cloud;
        _vpnPort = Alone.FreePort();
        _files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with
        {
            Nodes = [new("n1", AddressOf(1))],
            ApiAddress = AddressOf(1),
            VpnPort = _vpnPort,
        });
        ApiPort = _files.Api.Port;
    }

    public CloudflareEmulator Cloud => _cloud;

    /// <summary>What the domain points to.</summary>
    public IEnumerable<string> Addresses => _cloud.Records.Where(record => record.Type == "A").Select(record => record.Content).Order(StringComparer.Ordinal);

    /// <summary>The command that servers are started through from now on.</summary>
    public string[] Launcher { get; set; } = [];

    public int ApiPort { get; }

    public int VpnPort => _vpnPort;

    /// <summary>Folder with the authority, as 'init' wrote it.</summary>
    public string Authority => _files.Fleet;

    public string Root => _files.Root;

    private bool RunsXray { get; init; }

    /// <summary>Starts the founder, and waits until it takes others in.</summary>
    /// <param name="runsXray">Whether the nodes run Xray. Otherwise a listener answers on each VPN port.</param>
    /// <param name="checkTarget">What their end-to-end checks request; <c>null</c> for no checks.</param>
    /// <param name="cloud">The DNS provider, which the fleet disposes; <c>null</c> for one with a single zone.</param>
    public static async Task<GrowingFleet> StartAsync(bool runsXray = false, string? checkTarget = null, CloudflareEmulator? cloud = null)
    {
        var fleet = new GrowingFleet(cloud ?? await Alone.StartCloudAsync()) { RunsXray = runsXray };
        fleet._files.Edit(root =>
        {
            root["voting"] = new JsonObject { ["provenAfterMs"] = 0, ["replaceAfterMs"] = 5_000 };
            root["dns"]!["resolver"] = fleet.Cloud.DnsEndPoint.ToString();
            if (runsXray)
            {
                (root["vpn"]!["run"], root["vpn"]!["engine"]) = ("child", "xray");
                root["detection"]!["checkTargets"] = checkTarget is null ? [] : new JsonArray(checkTarget);
                root["detection"]!["checkCertificates"] = false;
                root["runtimeDirectory"] = fleet.RuntimeOf(1);
            }
        });
        fleet.Start(1);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(1) is { Leader: not null, Nodes.Count: 1 }, "the founder leads");
        return fleet;
    }

    public IPAddress AddressOf(int number) => IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"{_addresses}.{number}"));

    /// <summary>Folder of a server's configuration.</summary>
    public string FolderOf(int number) => Path.Combine(_files.Fleet, string.Create(CultureInfo.InvariantCulture, $"n{number}"));

    public ProgramRun RunOf(int number) => _runs[number];

    /// <summary>Starts a server on the files that it has, and something that answers on its VPN port.</summary>
    public void Start(int number)
    {
        if (!RunsXray && !_services.ContainsKey(number))
        {
            var service = new TcpListener(AddressOf(number), _vpnPort);
            service.Start();
            _services[number] = service;
            _ = AnswerAsync(service);
        }

        _runs[number] = ProgramRun.StartCommand([.. Launcher, .. ProgramRun.Nexaloak, "serve", "--config", FolderOf(number)]);
    }

    /// <summary>Crashes a server: what answered on its VPN port goes with it.</summary>
    public Task CrashAsync(int number)
    {
        _services[number].Dispose();
        return ProgramRun.SignalAsync(_runs[number].Pid, "KILL");
    }

    /// <summary>Runs a command that has to succeed, on a server's configuration.</summary>
    public async Task<string> CommandAsync(int on, params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync([.. arguments, "--config", FolderOf(on)]);
        result.Require();
        return string.Join('\n', result.Output);
    }

    /// <summary>Joins without starting the server.</summary>
    public Task<ProgramResult> JoinAsync(string token, int number) =>
        ProgramRun.RunAsync("join", token, "--address", AddressOf(number).ToString(), "--out", FolderOf(number), "--no-start");

    /// <summary>Makes a token, joins with it, and waits until the server hears the fleet.</summary>
    public async Task AddAsync(int number)
    {
        ProgramResult joined = await JoinAsync(await CommandAsync(1, "join-token"), number);
        joined.Require();
        await GiveRuntimeFolderAsync(number);
        Start(number);
        await Eventually.HoldsAsync(async () => await StatusAsync(number) is { Role: "exit", Ready: true }, $"n{number} hears the fleet");

        // The founder stores its token in the state up to a second after the first join. A backup from before that has no token.
        await Eventually.ReadsAsync(
            () => CommandAsync(1, "secrets", "list", "--json"),
            list => list.Contains("\"cloudflare\"", StringComparison.Ordinal),
            "the fleet has the DNS token");
    }

    /// <summary>Gives a server a folder of its own for what must not lie on a disk.</summary>
    public async Task GiveRuntimeFolderAsync(int number)
    {
        string file = Path.Combine(FolderOf(number), "nexaloak.json");
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        root["runtimeDirectory"] = RuntimeOf(number);
        await File.WriteAllTextAsync(file, root.ToJsonString());
    }

    /// <summary>Where a server keeps what must not lie on a disk.</summary>
    public string RuntimeOf(int number) => Path.Combine(_files.Root, string.Create(CultureInfo.InvariantCulture, $"run{number}"));

    /// <summary>A server's status; <c>null</c> while it does not answer.</summary>
    public async Task<NodeStatus?> StatusAsync(int number)
    {
        try
        {
            return await _client.GetAsync(new Uri(string.Create(CultureInfo.InvariantCulture, $"http://{AddressOf(number)}:{ApiPort}/")), CancellationToken.None);
        }
        catch (IOException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((int number, ProgramRun run) in _runs)
        {
            if (TestContext.CurrentContext.Result.Assertions.Any())
            {
                await TestContext.Out.WriteLineAsync(
                    string.Join('\n', [$"The log of n{number} ends with:", .. run.Output.Concat(run.Errors).TakeLast(LogLinesShown)]));
            }

            run.Dispose();
        }

        foreach (TcpListener service in _services.Values)
        {
            service.Dispose();
        }

        _client.Dispose();
        _files.Dispose();
        await _cloud.DisposeAsync();
    }

    private static async Task AnswerAsync(TcpListener service)
    {
        try
        {
            while (true)
            {
                using Socket connection = await service.AcceptSocketAsync();
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
