using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Processes;

/// <summary>
/// The servers that emulated providers rent out to a demo: an OpenSSH server each, on an address of its own of this machine. What <c>nexaloak node join</c> writes there is a server of the demo.
/// </summary>
/// <param name="launcher">Starts their processes.</param>
/// <param name="fleetFolder">Folder of the fleet's files.</param>
/// <param name="start">Starts a server that has joined.</param>
/// <param name="fleet">The servers.</param>
internal sealed class LoopbackMachines(ChildLauncher launcher, string fleetFolder, Func<PlannedNode, Task<DemoServer>> start, DemoFleet fleet) : IMachineRoom
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>TCP port of SSH on all of them. Without root it can't be 22.</summary>
    public int SshPort { get; } = FreePorts.Find([IPAddress.Parse(Datacenter.AddressIn("127.0", 0, 1))], count: 1)[0];

    /// <inheritdoc/>
    public async Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken)
    {
        string folder = Path.Combine(fleetFolder, string.Create(CultureInfo.InvariantCulture, $"machine-{machine.Number}"));

        ChildProcess door = await FirstBoot.RunAsync(
            launcher, machine, SshPort, folder, Program(machine.Address, folder), network: null, cancellationToken);
        return new RunningMachine(door, folder, machine.Address, start, fleet);
    }

    // Called as 'nexaloak node join - --name NAME …'. A moment passes, as it does elsewhere.
    private string Program(string address, string folder) => $"""
        #!/bin/sh
        # Stands for the program that a package installs: the servers of a demo share one, and have a folder each.
        set -eu
        sleep 1
        {string.Join(' ', OwnProgram.Command.Select(word => $"'{word}'"))} "$@" --address {address} --out '{fleetFolder}'/"$4" --no-start
        echo "$4" > '{folder}/joined'

        """;

    private sealed class RunningMachine : IAsyncDisposable
    {
        private readonly ChildProcess _door;
        private readonly CancellationTokenSource _stop = new();
        private readonly Task<DemoServer?> _server;
        private readonly DemoFleet _fleet;

        public RunningMachine(ChildProcess door, string folder, string address, Func<PlannedNode, Task<DemoServer>> start, DemoFleet fleet)
        {
            (_door, _fleet) = (door, fleet);
            _server = WaitAsync(Path.Combine(folder, "joined"), address, start);
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            if (await _server is { } server)
            {
                server.IsLeaving = true;
                await server.KillAsync();
                _fleet.Remove(server);
            }

            await _door.DisposeAsync();
            _stop.Dispose();
        }

        // What systemd does where there is one.
        private async Task<DemoServer?> WaitAsync(string joined, string address, Func<PlannedNode, Task<DemoServer>> start)
        {
            while (!File.Exists(joined) || (await File.ReadAllTextAsync(joined)).Length == 0)
            {
                await Task.Delay(Interval, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (_stop.IsCancellationRequested)
                {
                    return null;
                }
            }

            return await start(new PlannedNode((await File.ReadAllTextAsync(joined)).Trim(), IPAddress.Parse(address)));
        }
    }
}
