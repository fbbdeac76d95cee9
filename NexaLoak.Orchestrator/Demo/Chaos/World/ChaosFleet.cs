using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>The fleet of a chaos run: three voters, an exit node behind NAT, and the exit nodes that the fleet provisions.</summary>
internal sealed class ChaosFleet : IAsyncDisposable
{
    private const int FirstUserNetwork = 11;
    private static readonly string[] Countries = ["de", "nl", "fi"];

    private readonly ConcurrentQueue<ChaosServer> _servers = new();
    private readonly ChaosFiles _files;
    private long _start;

    public ChaosFleet(NetworkFleet network, IReadOnlyList<string> program, ChaosFiles files)
    {
        (Network, Program, _files) = (network, program, files);
        Machines = new CloudMachines(this);
    }

    /// <summary>The path of libfaketime; <c>null</c> if it is not installed.</summary>
    public static string? FakeTime { get; } =
        Directory
            .EnumerateDirectories("/usr/lib")
            .Prepend("/usr/lib")
            .Append("/usr/lib64")
            .Select(directory => Path.Combine(directory, "faketime", "libfaketimeMT.so.1"))
            .FirstOrDefault(File.Exists);

    /// <summary>The machines and the founding servers.</summary>
    public NetworkFleet Network { get; }

    /// <summary>The command of the build under test.</summary>
    public IReadOnlyList<string> Program { get; }

    /// <summary>The provider's machines.</summary>
    public CloudMachines Machines { get; }

    /// <summary>The emulated services.</summary>
    public OutsideServices Services { get; private set; } = null!;

    /// <summary>What was observed.</summary>
    public ChaosHistory History { get; } = new();

    /// <summary>The networks of the users.</summary>
    public IReadOnlyList<Machine> UserNetworks { get; private set; } = [];

    /// <summary>All servers that there ever were, the voters first.</summary>
    public IReadOnlyCollection<ChaosServer> AllServers => _servers;

    /// <summary>The servers that are not deleted.</summary>
    public ChaosServer[] Servers => [.. _servers.Where(server => !server.IsDeleted)];

    /// <summary>The voters.</summary>
    public ChaosServer[] Voters => [.. _servers.Take(Countries.Length)];

    /// <summary>Seconds since <see cref="StartClock"/>, and 0 before it.</summary>
    public double Now => _start == 0 ? 0 : Stopwatch.GetElapsedTime(_start).TotalSeconds;

    /// <summary>Marks the start of the faults.</summary>
    public void StartClock() => _start = Stopwatch.GetTimestamp();

    /// <summary>Reports something that the schedule did not cause directly.</summary>
    public void Note(string text)
    {
        Log(text);
        Network.Note($"second {(int)Now}: {text}");
    }

    /// <summary>Writes a line to the log.</summary>
    public void Log(string text) => _files.Log(Now, "chaos", text);

    /// <summary>Founds the fleet, and configures its mesh, relays and external services.</summary>
    public async Task FoundAsync(CancellationToken cancellationToken)
    {
        Services = await OutsideServices.StartAsync(Machines, cancellationToken);
        Network.Prepare = PrepareAsync;
        await Network.FoundAsync(Countries, cancellationToken);
        foreach (ChaosServer voter in Voters)
        {
            await voter.Node.CommandAsync(cancellationToken, "relay", "serve");
        }

        await (await Network.JoinAsync(isBehindNat: true, Countries[0], cancellationToken)).StartAsync();
        if (!SshServer.IsInstalled)
        {
            await (await Network.JoinAsync(isBehindNat: false, Countries[1], cancellationToken)).StartAsync();
        }

        await Network.ConnectAsync(cancellationToken);
        await Services.ConfigureAsync(Voters[0].Node, Network.Folder, SshServer.IsInstalled, cancellationToken);
        await Network.World.RunAsync(
            $$"""
            sysctl -qw net.ipv4.conf.all.route_localnet=1
            nft 'table ip names { chain arrive { type nat hook prerouting priority -100; }; }'
            nft add rule ip names arrive udp dport 53 dnat to {{Network.Cloud.DnsEndPoint}}
            """,
            cancellationToken
        );
        UserNetworks =
        [
            await Network.World.AttachAsync("c1", FirstUserNetwork, cancellationToken),
            await Network.World.AttachAsync(ChaosHistory.DpiNetwork, FirstUserNetwork + 1, cancellationToken),
        ];
    }

    /// <summary>Adds a server that has joined through the fleet's setup. It is not started yet.</summary>
    public async Task<ChaosServer> AddProvisionedAsync(string name, NetworkServer node, CancellationToken cancellationToken)
    {
        await Network.ConfigureAsync(node, cancellationToken);
        var server = new ChaosServer(name, node) { PublicAddress = node.Machine.Address, IsProvisioned = true };
        await EquipAsync(server, cancellationToken);
        Note($"the fleet provisioned {name} at {server.PublicAddress}");
        return server;
    }

    /// <summary>The voter that reports that it leads; <c>null</c> if none does.</summary>
    public async Task<ChaosServer?> FindLeaderAsync(CancellationToken cancellationToken)
    {
        foreach (ChaosServer voter in Voters)
        {
            if ((await voter.GetAsync("status", cancellationToken)).Text("leader") == voter.Name)
            {
                return voter;
            }
        }

        return null;
    }

    /// <summary>Sends an operator's request to one voter after another, until one accepts or refuses it.</summary>
    public async Task<ApiAnswer> OperateAsync(HttpMethod method, string path, JsonObject? body, CancellationToken cancellationToken)
    {
        ApiAnswer answer = ApiAnswer.NotSent;
        foreach (ChaosServer voter in Voters)
        {
            answer = (await voter.SendAsync(method, path, body, cancellationToken)).After(answer);
            if (answer.IsOk || answer.IsRefused)
            {
                break;
            }
        }

        return answer;
    }

    /// <summary>Does the work of systemd and of the provider's network, until it is cancelled.</summary>
    public Task SuperviseAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Repeat.EveryAsync(1, () => Machines.UpdateAsync(Services.Clouds.Datacenter, cancellationToken), cancellationToken),
            Repeat.EveryAsync(
                1,
                () =>
                    Task.WhenAll(
                        Servers.Select(server =>
                            server.SuperviseAsync(
                                code => Note($"{server.Name} exited with code {code}, and is restarted"),
                                cancellationToken
                            )
                        )
                    ),
                cancellationToken
            )
        );

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
        if (Services is not null)
        {
            await Services.DisposeAsync();
        }
    }

    private async Task PrepareAsync(NetworkServer node, CancellationToken cancellationToken)
    {
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(node.Configuration, cancellationToken))!;
        root["detection"]!["checkTargets"] = new JsonArray(Website.ProbeUrl);
        root["detection"]!["checkCertificates"] = false;

        // Without a spare, the fleet would never show itself as healthy.
        root["voting"] = new JsonObject { ["spares"] = 0 };
        await File.WriteAllTextAsync(node.Configuration, root.ToJsonString(), cancellationToken);
        if (_servers.Count < Countries.Length)
        {
            Services.Connect(node.Machine);
        }

        // The provider's machines are added by name once the users' networks exist.
        if (UserNetworks.Count == 0)
        {
            await EquipAsync(new ChaosServer(node.Name, node) { PublicAddress = Network.World.AddressOf(node.Machine) }, cancellationToken);
        }
    }

    // Each server gets its own disk and clock.
    private async Task EquipAsync(ChaosServer server, CancellationToken cancellationToken)
    {
        NetworkServer node = server.Node;
        await Network.World.RunAsync(
            $"""
            mkdir -p {node.DataDirectory}
            mv {node.DataDirectory} {node.DataDirectory}.old
            mkdir {node.DataDirectory}
            mount -t tmpfs -o size={FaultInjector.DiskSize} none {node.DataDirectory}
            cp -a {node.DataDirectory}.old/. {node.DataDirectory}
            echo +0 > {server.ClockFile}
            """,
            cancellationToken
        );
        node.Log = line => _files.Log(Now, server.Name, line);
        node.Program = FakeTime is null
            ? Program
            :
            [
                "env",
                $"LD_PRELOAD={FakeTime}",
                $"FAKETIME_TIMESTAMP_FILE={server.ClockFile}",
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1",
                .. Program,
            ];
        if (!Network.World.IsBehindRouter(node.Machine))
        {
            server.Addresses.Enqueue(server.PublicAddress);
        }

        _servers.Enqueue(server);
    }
}
