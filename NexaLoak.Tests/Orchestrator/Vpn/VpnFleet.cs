using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Three nodes in processes of their own, each with a V2Ray at an address of its own and the same port.</summary>
internal sealed class VpnFleet : IAsyncDisposable
{
    private readonly CloudflareEmulator _cloud;
    private readonly int _port = Alone.FreePort();

    private VpnFleet(CloudflareEmulator cloud)
    {
        _cloud = cloud;
        Files = new FleetFiles(plan => plan with
        {
            RaftPort = Alone.FreePort(), FleetPort = Alone.FreePort(), ApiPort = Alone.FreePort(), VpnPort = _port, Token = cloud.Token, DnsApi = cloud.ApiBaseAddress,
        });
        Nodes = [.. Numbers.Select(Serve)];
    }

    /// <summary>What the nodes are called, without the "n".</summary>
    public static IEnumerable<int> Numbers => Enumerable.Range(1, 3);

    public FleetFiles Files { get; }

    public ProgramRun[] Nodes { get; }

    public static async Task<VpnFleet> StartAsync()
    {
        V2Ray.Require();
        return new VpnFleet(await Alone.StartCloudAsync());
    }

    /// <summary>Where a server meets its users.</summary>
    public IPEndPoint DoorOf(int node) => new(new IPAddress([127, 0, 0, (byte)node]), _port);

    public string DataOf(int node) => Path.Combine(Files.Fleet, $"n{node}", "data");

    /// <summary>Runs a command on the machine of a node.</summary>
    public Task<ProgramResult> RunAsync(int node, params string[] arguments) => ProgramRun.RunAsync([.. arguments, "--config", ConfigurationOf(node)]);

    /// <summary>Gives the fleet a document, as soon as it takes one.</summary>
    public Task SetAsync(int node, JsonObject document)
    {
        string file = Path.Combine(Files.Root, "document.json");
        File.WriteAllText(file, document.ToString());
        return Eventually.HoldsAsync(async () => (await RunAsync(node, "vpn", "set", file)).ExitCode == 0, "the fleet takes the document");
    }

    public async Task<int> LeaderAsync()
    {
        int leader = 0;
        await Eventually.HoldsAsync(
            async () =>
            {
                using var client = new StatusClient(Eventually.Limit);
                leader = (await client.GetAsync(Files.Api, CancellationToken.None)).Leader is { } name ? name[1] - '0' : 0;
                return leader > 0;
            },
            "there is a leader");
        return leader;
    }

    /// <summary>Kills a node, which takes its engine along, and starts it again.</summary>
    public void Restart(int node)
    {
        Nodes[node - 1].Dispose();
        Nodes[node - 1] = Serve(node);
    }

    /// <summary>Kills a server's engine only.</summary>
    public async Task KillEngineAsync(int node)
    {
        string child = await File.ReadAllTextAsync(Path.Combine(DataOf(node), "vpn.pid"));
        await ProgramRun.SignalAsync(int.Parse(child.Split(' ')[0], CultureInfo.InvariantCulture), "KILL");
    }

    /// <summary>Waits until users can reach all servers.</summary>
    public Task WaitForAllAsync() => Eventually.HoldsAsync(
        async () =>
        {
            foreach (int node in Numbers)
            {
                using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                try
                {
                    await socket.ConnectAsync(DoorOf(node));
                }
                catch (SocketException)
                {
                    return false;
                }
            }

            return true;
        },
        "all servers serve");

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(Nodes, node => node.Dispose());
        Files.Dispose();
        await _cloud.DisposeAsync();
    }

    private string ConfigurationOf(int node) => Path.Combine(Files.Fleet, $"n{node}", FleetFolder.ConfigurationFile);

    private ProgramRun Serve(int node)
    {
        string config = ConfigurationOf(node);
        JsonNode root = JsonNode.Parse(File.ReadAllText(config))!;
        root["vpn"]!["run"] = "child";
        root["api"]!["listen"] = $"127.0.0.{node}:{Files.Api.Port}";
        File.WriteAllText(config, root.ToJsonString());
        return ProgramRun.Start("serve", "--config", config);
    }
}
