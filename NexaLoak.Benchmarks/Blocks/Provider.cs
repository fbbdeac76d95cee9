using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>An emulated cloud provider with an address range of its own, whose servers boot at once.</summary>
internal sealed class Provider(NetworkFleet fleet, string vendor, string region, int firstNetwork) : IMachineRoom, IAsyncDisposable
{
    private const int SshPort = 22;

    private readonly ConcurrentDictionary<int, Server> _servers = new();
    private CloudEmulator? _api;
    private Doorway[] _doorways = [];

    /// <summary>Starts its API, and returns its entry for the cloud config.</summary>
    public async Task<JsonObject> OpenAsync(CancellationToken cancellationToken)
    {
        var datacenter = new Datacenter(this, TimeSpan.Zero, TimeProvider.System) { Network = $"10.{firstNetwork}" };
        _api = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, cancellationToken);
        var api = new IPEndPoint(IPAddress.Loopback, _api.Address.Port);
        _doorways = [.. fleet.Servers.Select(server => new Doorway(server.Machine, api.Port, api))];
        return new JsonObject
        {
            ["name"] = vendor,
            [vendor] = _api.Token,
            ["api"] = _api.ApiOf(vendor).ToString(),
            ["regions"] = new JsonArray(region),
        };
    }

    /// <inheritdoc/>
    public async Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken)
    {
        int network = firstNetwork + machine.Number;
        Machine host = await fleet.World.AttachAsync($"m{network}", network, IPAddress.Parse(machine.Address), cancellationToken);
        string home = Path.Combine(fleet.Folder, host.Name);
        string script = $"""
            #!/bin/sh
            {string.Join(
                ' ',
                OwnProgram.Command.Select(word => $"'{word}'")
            )} "$@" --address {machine.Address} --out {home}/node --no-start &&
                touch {home}/joined

            """;
        ChildProcess sshd = await FirstBoot.RunAsync(fleet.Launcher, machine, SshPort, home, script, host, cancellationToken);
        return _servers[machine.Number] = new Server(new NetworkServer(fleet.Launcher, host, Path.Combine(home, "node")), home, sshd);
    }

    /// <summary>Starts the nodes that have joined, as systemd would, and routes the addresses that it has assigned.</summary>
    public async Task UpdateAsync(CancellationToken cancellationToken)
    {
        foreach (EmulatedMachine machine in _api!.Datacenter.Machines.Where(machine => _servers.ContainsKey(machine.Number)))
        {
            Server server = _servers[machine.Number];
            if (server.Node.Process is null && File.Exists(Path.Combine(server.Home, "joined")))
            {
                await fleet.ConfigureAsync(server.Node, cancellationToken);
                await server.Node.StartAsync();
            }

            foreach (string address in machine.MoreAddresses.Where(server.Routed.Add))
            {
                await fleet.World.RouteAsync(server.Node.Name, IPAddress.Parse(address), cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_doorways.Select(doorway => doorway.DisposeAsync().AsTask()));
        await (_api?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private sealed record Server(NetworkServer Node, string Home, ChildProcess Sshd) : IAsyncDisposable
    {
        public HashSet<string> Routed { get; } = [];

        public async ValueTask DisposeAsync()
        {
            await Node.DisposeAsync();
            await Sshd.DisposeAsync();
        }
    }
}
