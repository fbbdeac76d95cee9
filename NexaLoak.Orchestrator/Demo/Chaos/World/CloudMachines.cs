using System.Collections.Concurrent;
using System.Net;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>Runs each server of the emulated provider in its own network namespace, with an sshd for the fleet's setup.</summary>
internal sealed class CloudMachines(ChaosFleet fleet) : IMachineRoom
{
    private const int FirstNetwork = 120;
    private const int SshPort = 22;

    private readonly ConcurrentDictionary<string, RunningMachine> _running = new(StringComparer.Ordinal);

    /// <summary>The most servers that the provider has billed at once.</summary>
    public int PeakServers { get; private set; }

    /// <inheritdoc/>
    public async Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken)
    {
        NetworkFleet network = fleet.Network;
        Machine host = await network.World.AttachAsync(
            $"m{machine.Number}",
            FirstNetwork + machine.Number,
            IPAddress.Parse(machine.Address),
            cancellationToken
        );
        string home = Path.Combine(network.Folder, host.Name);

        // The fleet runs 'nexaloak node join - --name NAME …'.
        string script = $"""
            #!/bin/sh
            set -eu
            {string.Join(' ', fleet.Program.Select(Quote))} "$@" --address {machine.Address} --out '{home}/node' --no-start
            echo "$4" > '{home}/joining'
            mv '{home}/joining' '{home}/joined'

            """;
        ChildProcess sshd = await FirstBoot.RunAsync(network.Launcher, machine, SshPort, home, script, host, cancellationToken);
        return _running[machine.Address] = new RunningMachine(fleet, host, home, sshd);
    }

    /// <summary>Starts the nodes that have joined, as systemd would, and routes the addresses that the provider has assigned.</summary>
    public async Task UpdateAsync(Datacenter datacenter, CancellationToken cancellationToken)
    {
        PeakServers = Math.Max(PeakServers, datacenter.Machines.Length);
        foreach (EmulatedMachine machine in datacenter.Machines)
        {
            if (_running.TryGetValue(machine.Address, out RunningMachine? running))
            {
                await running.UpdateAsync(machine, cancellationToken);
            }
        }
    }

    private static string Quote(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private sealed class RunningMachine(ChaosFleet fleet, Machine host, string home, ChildProcess sshd) : IAsyncDisposable
    {
        private volatile ChaosServer? _server;
        private volatile bool _isDeleted;

        public async Task UpdateAsync(EmulatedMachine machine, CancellationToken cancellationToken)
        {
            string joined = Path.Combine(home, "joined");
            if (_server is null && File.Exists(joined))
            {
                var node = new NetworkServer(fleet.Network.Launcher, host, Path.Combine(home, "node"));
                string name = (await File.ReadAllTextAsync(joined, cancellationToken)).Trim();
                _server = await fleet.AddProvisionedAsync(name, node, cancellationToken);
                await (_isDeleted ? _server.DeleteAsync() : _server.SetPowerAsync(isOn: true));
            }

            foreach (IPAddress address in machine.MoreAddresses.Select(text => IPAddress.Parse(text)))
            {
                if (_server is { } server && !server.Addresses.Contains(address))
                {
                    await fleet.Network.World.RouteAsync(host.Name, address, cancellationToken);
                    server.Addresses.Enqueue(address);
                    fleet.Note($"the provider assigned {address} to {server.Name}");
                }
            }
        }

        public async ValueTask DisposeAsync()
        {
            _isDeleted = true;
            if (_server is { IsDeleted: false } server)
            {
                fleet.History.Deletions.Enqueue(new Deletion(fleet.Now, server.Name, server.Removal.IsRequested));
                fleet.Note($"the provider deleted {server.Name}");
                await server.DeleteAsync();
            }

            await sshd.DisposeAsync();
        }
    }
}
