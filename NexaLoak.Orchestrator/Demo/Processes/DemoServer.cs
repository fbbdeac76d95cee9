using System.Diagnostics;
using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Processes;

/// <summary>
/// One server of the demo: a <c>nexaloak node serve</c> process and a VPN service, which is the node's own V2Ray where that is installed. When the process dies, whoever killed it, the VPN service
/// ends with it, as on a machine that crashes; a process that is merely suspended leaves its VPN service alone.
/// </summary>
internal sealed class DemoServer : IAsyncDisposable
{
    private readonly ChildLauncher _launcher;
    private readonly string _folder;
    private readonly DemoVpn? _fleetVpn;
    private readonly Lock _gate = new();
    private ChildProcess? _process;
    private IVpnService? _vpn;
    private Task _watching = Task.CompletedTask;
    private bool _isAlive;
    private bool _killing;
    private long? _diedAt;

    /// <param name="launcher">Starts the processes.</param>
    /// <param name="fleetFolder">Folder that the fleet's files were written to.</param>
    /// <param name="node">The node.</param>
    /// <param name="plan">The fleet that it belongs to.</param>
    /// <param name="vpn">The fleet's VPN; <c>null</c> to have a listener stand in for it.</param>
    public DemoServer(ChildLauncher launcher, string fleetFolder, PlannedNode node, FleetPlan plan, DemoVpn? vpn)
    {
        _launcher = launcher;
        _fleetVpn = vpn;
        _folder = Path.Combine(fleetFolder, node.Name);
        VpnEndPoint = new IPEndPoint(node.Address, plan.VpnPort);
        Name = node.Name;
        Address = node.Address.ToString();
        Api = new Uri($"http://{node.Address}:{plan.ApiPort}/");
    }

    /// <summary>Name of the node.</summary>
    public string Name { get; }

    /// <summary>Its address in the domain.</summary>
    public string Address { get; private set; }

    /// <summary>Address of its status API.</summary>
    public Uri Api { get; }

    /// <summary>Its VPN port.</summary>
    public IPEndPoint VpnEndPoint { get; private set; }

    /// <summary>What its VPN service looks like from outside.</summary>
    public ServiceOutage Outage { get; } = new();

    /// <summary>Its VPN service; of its last run when the server is dead.</summary>
    public IVpnService Vpn => _vpn ?? throw new InvalidOperationException($"{Name} was not started yet.");

    /// <summary>Whether its VPN service is started again when it has ended, without anybody's doing.</summary>
    public bool RestartsVpn => _fleetVpn is { Restarts: true };

    /// <summary>Its configuration file.</summary>
    public string Configuration => Path.Combine(_folder, FleetFolder.ConfigurationFile);

    /// <summary>Its data folder.</summary>
    public string DataDirectory => Path.Combine(_folder, "data");

    /// <summary>The program that its node runs.</summary>
    public IReadOnlyList<string> Program { get; set; } = OwnProgram.Command;

    /// <summary>Whether it joined the fleet, and does not vote.</summary>
    public bool IsNewcomer { get; init; }

    /// <summary>Whether an operator has it leave the domain, so that this is no mistake of the fleet.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Where a server keeps what must not lie on a disk. It is the machine's memory elsewhere, and here goes with the demo.</summary>
    public string RuntimeDirectory => Path.Combine(_folder, "run");

    private string ServiceFolder => IsNewcomer ? RuntimeDirectory : DataDirectory;

    /// <summary>What serves its VPN port.</summary>
    public string VpnKind => _fleetVpn is null ? ListenerService.ServiceKind : V2RayService.ServiceKind;

    /// <summary>Process id of the node; of its last process when it is dead.</summary>
    public int Pid => _process?.Pid ?? 0;

    /// <summary>True while its process exists.</summary>
    public bool IsAlive
    {
        get
        {
            lock (_gate)
            {
                return _isAlive;
            }
        }
    }

    /// <summary>When its last process died, as a <see cref="Stopwatch"/> timestamp; <c>null</c> while it lives.</summary>
    public long? DiedAt
    {
        get
        {
            lock (_gate)
            {
                return _diedAt;
            }
        }
    }

    /// <summary>The exit code of its last process that has ended.</summary>
    public int ExitCode { get; private set; }

    /// <summary>The last lines that its process wrote.</summary>
    public IReadOnlyList<string> LastLines => _process?.LastLines ?? [];

    /// <summary>Called when the process has died; the flag tells whether <see cref="KillAsync"/> did it.</summary>
    public required Action<DemoServer, bool> Died { get; init; }

    /// <summary>Starts the server, on whatever data its node has. The node starts its V2Ray once it has a document.</summary>
    public async Task StartAsync()
    {
        _vpn = _fleetVpn is null ? new ListenerService(VpnEndPoint) : new V2RayService(_fleetVpn.CommandIn(ServiceFolder));
        ChildProcess process = await _launcher.StartAsync(
            Name, [.. Program, "serve", "--config", Configuration]);
        lock (_gate)
        {
            _process = process;
            _killing = false;
            _isAlive = true;
            _diedAt = null;
        }

        _watching = WatchAsync(process);
    }

    /// <summary>The fleet has given the server another address for its users.</summary>
    public void MoveTo(IPAddress address) => (Address, VpnEndPoint) = (address.ToString(), new IPEndPoint(address, VpnEndPoint.Port));

    /// <summary>Starts the VPN service alone, after its end, as somebody outside does by hand.</summary>
    public async Task StartVpnAsync() => _vpn = _fleetVpn is null
        ? new ListenerService(VpnEndPoint)
        : await V2RayService.StartAsync(_launcher, $"{Name}'s V2Ray", _fleetVpn.CommandIn(ServiceFolder));

    /// <summary>Starts a user of the VPN service; <c>null</c> when that is a listener, which has none.</summary>
    /// <param name="id">A user of the fleet, who comes by TLS; <c>null</c> for the one whom the demo's own document lets in.</param>
    public async Task<VpnClient?> StartClientAsync(Guid? id = null) => _fleetVpn is null ? null : await _fleetVpn.StartClientAsync(_launcher, _folder, this, id);

    /// <summary>Kills the process as a crash would, and waits until the server is gone altogether.</summary>
    public async Task KillAsync()
    {
        lock (_gate)
        {
            _killing = true;
        }

        if (_process is { } process)
        {
            await process.KillAsync();
        }

        await _watching;
    }

    /// <summary>Stops the node in order, as its system does, and starts another program in its place.</summary>
    public async Task ReplaceAsync(IReadOnlyList<string> program)
    {
        lock (_gate)
        {
            _killing = true;
        }

        ProcessTable.Send(Pid, ProcessSignal.Terminate);
        await _watching;
        Program = program;
        await StartAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        if (_process is { } process)
        {
            await process.DisposeAsync();
        }
    }

    private async Task WatchAsync(ChildProcess process)
    {
        ExitCode = await process.Exited;
        bool byUs;
        lock (_gate)
        {
            _isAlive = false;
            _diedAt = Stopwatch.GetTimestamp();
            byUs = _killing;
        }

        await Vpn.DisposeAsync();
        Died(this, byUs);
    }
}
