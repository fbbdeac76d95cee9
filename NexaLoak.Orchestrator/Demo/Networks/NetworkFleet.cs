using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>A fleet whose servers are machines of their own, founded and joined by the commands that an operator gives.</summary>
/// <param name="launcher">Starts the processes.</param>
/// <param name="world">Where the machines are.</param>
/// <param name="folder">Folder for the fleet's files.</param>
/// <param name="cloud">The emulated Cloudflare.</param>
/// <param name="report">Takes what there is to tell.</param>
internal sealed class NetworkFleet(ChildLauncher launcher, NetworkWorld world, string folder, CloudflareEmulator cloud, Action<DemoEvent> report) : IAsyncDisposable
{
    /// <summary>The first server's network; the others follow.</summary>
    private const int FirstNetwork = 101;
    private const int CloudPort = 8080;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly List<NetworkServer> _servers = [];
    private readonly List<Doorway> _doorways = [];

    /// <summary>The world that it lives in.</summary>
    public NetworkWorld World => world;

    /// <summary>Starts programs there.</summary>
    public ChildLauncher Launcher => launcher;

    /// <summary>Folder for whatever a scenario writes.</summary>
    public string Folder => folder;

    /// <summary>The emulated Cloudflare, whose name server knows the domain.</summary>
    public CloudflareEmulator Cloud => cloud;

    /// <summary>The servers in the order in which they came.</summary>
    public IReadOnlyList<NetworkServer> Servers => _servers;

    /// <summary>How long a scenario goes on whose length is up to whoever runs it.</summary>
    public required TimeSpan Length { get; init; }

    /// <summary>Whether the servers run Xray instead of V2Ray.</summary>
    public required bool IsXray { get; init; }

    /// <summary>Runs once for each server, after its files are written and before its first start.</summary>
    public Func<NetworkServer, CancellationToken, Task> Prepare { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>Reports an event.</summary>
    public void Report(DemoEvent happened) => report(happened);

    /// <summary>Tells something.</summary>
    public void Note(string text) => report(new NoteEvent(text));

    /// <summary>Founds the fleet with servers that vote, and gives it a VPN document with a place for users.</summary>
    /// <param name="countries">Where they stand.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task FoundAsync(IReadOnlyList<string> countries, CancellationToken cancellationToken)
    {
        Machine[] machines = new Machine[countries.Count];
        for (int number = 0; number < countries.Count; number++)
        {
            machines[number] = await world.AttachAsync(NameOf(number), FirstNetwork + number, cancellationToken);
            _doorways.Add(new Doorway(machines[number], CloudPort, new IPEndPoint(IPAddress.Loopback, cloud.ApiBaseAddress.Port)));
        }

        string files = Path.Combine(folder, "fleet");
        FleetFolder.Write(files, new FleetPlan
        {
            Cluster = "demo",
            Nodes = [.. machines.Select((machine, number) => new PlannedNode(machine.Name, machine.Address) { Country = countries[number] })],
            Zone = cloud.ZoneName,
            Domain = $"vpn.{cloud.ZoneName}",
            Token = cloud.Token,
            DnsApi = new UriBuilder(cloud.ApiBaseAddress) { Port = CloudPort }.Uri,
            ContactTimeout = TimeSpan.FromSeconds(3),
        });
        foreach (Machine machine in machines)
        {
            await AddAsync(machine, Path.Combine(files, machine.Name), cancellationToken);
        }

        await ExpectAsync("a server leads", async () => await AskAsync(_servers[0], "status", cancellationToken) is { } status && status.GetProperty("leader").ValueKind == JsonValueKind.String, Patience, cancellationToken);
        await UserDocument.SetAsync(_servers[0].Configuration, Document(), cancellationToken);
    }

    /// <summary>Lets a machine join. It is not started yet.</summary>
    /// <param name="isBehindNat">Whether it is behind a router that lets nobody in.</param>
    /// <param name="country">Where it stands; empty to leave that open.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<NetworkServer> JoinAsync(bool isBehindNat, string country, CancellationToken cancellationToken)
    {
        string name = NameOf(_servers.Count);
        int network = FirstNetwork + _servers.Count;
        Machine machine = isBehindNat ? await world.AttachBehindRouterAsync(name, network, cancellationToken) : await world.AttachAsync(name, network, cancellationToken);
        return await JoinAsync(machine, country, cancellationToken);
    }

    /// <summary>The same for a machine that does not say where it stands.</summary>
    public Task<NetworkServer> JoinAsync(bool isBehindNat, CancellationToken cancellationToken) => JoinAsync(isBehindNat, country: "", cancellationToken);

    /// <summary>The same for a machine behind the router of another server.</summary>
    public async Task<NetworkServer> JoinBesideAsync(NetworkServer neighbour, CancellationToken cancellationToken) =>
        await JoinAsync(await world.AttachBesideAsync(NameOf(_servers.Count), neighbour.Machine, cancellationToken), country: "", cancellationToken);

    /// <summary>Adapts the configuration of a server that has not started yet to the demo.</summary>
    public Task ConfigureAsync(NetworkServer server, CancellationToken cancellationToken)
    {
        Adjust(server.Configuration);
        return Prepare(server, cancellationToken);
    }

    /// <summary>Connects all servers by the mesh, and waits until each reaches all others.</summary>
    public async Task ConnectAsync(CancellationToken cancellationToken)
    {
        if (!OwnNetworks.IsOnPath("wg"))
        {
            throw new DemoException("wg is missing. Run: apt-get install wireguard-tools");
        }

        await _servers[0].CommandAsync(cancellationToken, "mesh", "on");
        await MeshReport.ExpectWholeAsync(_servers[0], Patience, cancellationToken);
    }

    /// <summary>Adds a user of the VPN.</summary>
    /// <returns>By which the servers know him.</returns>
    public Task<DemoUser> AddUserAsync(string name, CancellationToken cancellationToken) =>
        DemoUser.AddAsync(_servers[0].DataDirectory, new UserRequest(name), cancellationToken);

    /// <summary>Lets the fleet look for bans every two seconds, by how its users' connections fare.</summary>
    public async Task WatchBansAsync(CancellationToken cancellationToken)
    {
        string file = Path.Combine(folder, "observers.json");
        await File.WriteAllTextAsync(file, """{ "everySeconds": 2, "observers": [] }""", cancellationToken);
        await _servers[0].CommandAsync(cancellationToken, "ban", "observers", file);
    }

    /// <summary>Asks a server's node something, as the command line does with <c>--json</c>; <c>null</c> while it does not answer.</summary>
    public static async Task<JsonElement?> AskAsync(NetworkServer server, string path, CancellationToken cancellationToken)
    {
        try
        {
            using var node = new OperatorClient(server.DataDirectory) { WantsJson = true };
            return JsonElement.Parse(await node.GetAsync(path, cancellationToken));
        }
        catch (OperatorException)
        {
            return null;
        }
    }

    /// <summary>Waits for something that has to come true.</summary>
    /// <exception cref="DemoException">It did not in time.</exception>
    public static async Task ExpectAsync(string what, Func<Task<bool>> holds, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (!await Polling.UntilAsync(holds, isTrue => isTrue, limit, cancellationToken, intervalMs: 100))
        {
            throw new DemoException($"Timed out after {limit.TotalSeconds:0} s waiting until {what}.");
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
        foreach (Doorway doorway in _doorways)
        {
            await doorway.DisposeAsync();
        }
    }

    private static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number + 1}");

    private async Task<NetworkServer> JoinAsync(Machine machine, string country, CancellationToken cancellationToken)
    {
        string name = machine.Name;
        string own = Path.Combine(folder, "fleet", name);
        var server = new NetworkServer(launcher, machine, own);
        string token = await _servers[0].CommandAsync(cancellationToken, "join-token", "--name", name);
        string[] join = ["join", token, "--out", own, "--no-start", .. world.IsBehindRouter(machine) ? (string[])["--behind-nat"] : [], .. country.Length > 0 ? (string[])["--country", country] : []];
        ProgramOutcome joined = await ProgramOutcome.OfAsync(launcher, machine.Run([.. OwnProgram.Command, .. join]), cancellationToken);
        if (!joined.IsSuccess)
        {
            throw new DemoException($"{name} can't join: {joined.LastLine}");
        }

        await ConfigureAsync(server, cancellationToken);
        _servers.Add(server);
        return server;
    }

    private async Task AddAsync(Machine machine, string own, CancellationToken cancellationToken)
    {
        var server = new NetworkServer(launcher, machine, own);
        await ConfigureAsync(server, cancellationToken);
        _servers.Add(server);
        cancellationToken.ThrowIfCancellationRequested();
        await server.StartAsync();
    }

    // The node runs the V2Ray, and tells often how the users fare: nobody wants to watch for ten minutes.
    private void Adjust(string configuration)
    {
        JsonNode root = JsonNode.Parse(File.ReadAllText(configuration))!;

        // The default would be shared with a real node on this machine.
        root["runtimeDirectory"] = Path.Combine(Path.GetDirectoryName(configuration)!, "run");
        root["vpn"]!["run"] = "child";
        root["vpn"]!["engine"] = IsXray ? "xray" : "v2ray";
        root["detection"]!["checkTargets"] = new JsonArray();
        root["connections"] = new JsonObject { ["everySeconds"] = 2 };
        File.WriteAllText(configuration, root.ToJsonString());
    }

    private static string Document() => $$"""
        {
          "log": { "loglevel": "warning" },
          "inbounds": [{ "tag": "users", "port": "${port}", "protocol": "vless", "settings": { "clients": [], "decryption": "none" } }],
          "outbounds": [{ "tag": "website", "protocol": "freedom", "settings": { "redirect": "{{Website.Place}}" } }]
        }
        """;
}
