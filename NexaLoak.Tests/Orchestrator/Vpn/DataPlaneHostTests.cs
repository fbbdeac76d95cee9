using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>An engine in the data plane, and the nodes that come and go.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[UnsupportedOSPlatform("windows")]
public sealed class DataPlaneHostTests : IAsyncDisposable
{
    private const string AccessLine = "2026/01/02 03:04:05 192.0.2.7:4000 accepted tcp:example.com:443 email: nexaloak-user-7-0a1b2c3d";

    // When told to, it writes far more than a pipe holds, or fails.
    private readonly Script _engine = new(
        $"""
        [ "$1" != -version ] || exec echo V2Ray 4.34.0
        until [ -e "$folder/flood" ] || [ -e "$folder/fail" ]; do sleep 0.1; done
        if [ -e "$folder/fail" ]; then echo out of luck; echo '{AccessLine}'; exit 3; fi
        yes '{AccessLine}' | head -n 20000
        touch "$folder/flooded"
        exec sleep 600
        """
    );

    private readonly LocalDataPlane _dataPlane = new();
    private readonly ChildLauncher _launcher = new();
    private EngineShelf _shelf = null!;

    [Test]
    public async Task The_engine_outlives_its_node_writes_on_and_is_adopted()
    {
        int pid = await LeaveEngineAsync();
        await File.WriteAllTextAsync(Path.Combine(_engine.Folder, "flood"), "");
        await Eventually.Holds(() => File.Exists(Path.Combine(_engine.Folder, "flooded")), "the engine writes while no node runs");

        await using DataPlaneHost next = Host();
        Assert.That(await next.AdoptAsync(), Is.True);

        Assert.That(await next.IsRunningAsync(CancellationToken.None), Is.True);
        Assert.That(await PidAsync(), Is.EqualTo(pid));
        Assert.That(_shelf.Running?.Name, Is.EqualTo("V2Ray 4.34.0"));
    }

    [Test]
    public async Task The_engine_gets_a_memory_limit()
    {
        string variables = $"/proc/{await LeaveEngineAsync()}/environ";

        // The file is empty while a launcher replaces itself with the engine.
        await Eventually.Holds(() => File.ReadAllText(variables).Contains("GOMEMLIMIT=", StringComparison.Ordinal), "the engine has it");
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_role_change_moves_the_configuration_between_memory_and_disk(bool wasExit)
    {
        int pid = await LeaveEngineAsync(wasExit);

        await using DataPlaneHost next = Host(!wasExit);
        Assert.That(await next.AdoptAsync(), Is.True);

        Assert.That(await PidAsync(), Is.EqualTo(pid));
        Assert.That(Directory.GetFiles(_engine.Folder, "vpn.json", SearchOption.AllDirectories), Is.EqualTo([next.File]));
    }

    [Test]
    public async Task A_configuration_from_an_earlier_role_never_replaces_the_running_one()
    {
        await using DataPlaneHost exit = Host(isExit: true);
        await exit.ConfigureAsync("""{ "old": true }""", CancellationToken.None);
        await LeaveEngineAsync();

        await using DataPlaneHost next = Host();

        Assert.That(await next.AdoptAsync(), Is.True);
        Assert.That(await File.ReadAllTextAsync(next.File), Is.EqualTo("{}"));
    }

    [TestCase(null)]
    [TestCase("""{ "log": {} }""")]
    public async Task An_engine_whose_configuration_is_gone_or_has_changed_is_stopped(string? configuration)
    {
        int pid = await LeaveEngineAsync();
        await using DataPlaneHost next = Host();
        File.Delete(next.File);
        if (configuration is not null)
        {
            await next.ConfigureAsync(configuration, CancellationToken.None);
        }

        Assert.That(await next.AdoptAsync(), Is.False);
        Assert.That(Directory.Exists($"/proc/{pid}"), Is.False);
    }

    [Test]
    public async Task A_hung_engine_is_replaced_and_a_stopped_one_takes_the_data_plane_along()
    {
        int pid = await LeaveEngineAsync();
        await using DataPlaneHost next = Host();
        await next.AdoptAsync();
        await ProgramOutcome.OfAsync(
            _launcher,
            ["/bin/sh", "-c", $"kill -STOP {pid.ToString(CultureInfo.InvariantCulture)}"],
            CancellationToken.None
        );

        await next.StartAsync(CancellationToken.None);
        Assert.That(Directory.Exists($"/proc/{pid}"), Is.False);
        Assert.That(await PidAsync(), Is.Not.Zero);

        await next.StopAsync(CancellationToken.None);
        Assert.That(await PidAsync(), Is.Zero);
        Assert.That(_dataPlane.Exits, Is.GreaterThanOrEqualTo(2));
    }

    [Test]
    public async Task The_exit_of_an_adopted_engine_is_reported_without_its_access_log()
    {
        await LeaveEngineAsync();
        await using DataPlaneHost next = Host();
        await next.AdoptAsync();

        Task<string> end = next.WaitForEndAsync(CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(_engine.Folder, "fail"), "");

        Assert.That(await end.WaitAsync(Eventually.Limit), Is.EqualTo("The VPN service exited with code 3: out of luck"));
        Assert.That(await next.IsRunningAsync(CancellationToken.None), Is.False);
    }

    [Test]
    public async Task A_new_package_replaces_only_a_data_plane_whose_engine_has_failed([Values] bool hasFailed, [Values] bool isOutdated)
    {
        await LeaveEngineAsync();
        await _dataPlane.Client.StartAsync(DataPlaneClient.Site, ["sleep", "600"], label: "");
        if (hasFailed)
        {
            await File.WriteAllTextAsync(Path.Combine(_engine.Folder, "fail"), "");
            await _dataPlane.Client.WaitForExitAsync(DataPlaneClient.Engine, CancellationToken.None);
        }

        _dataPlane.IsOutdated = isOutdated;
        await using DataPlaneHost next = Host();
        await next.AdoptAsync();

        bool isKept = (await _dataPlane.Client.DescribeAsync(DataPlaneClient.Site)).IsRunning;
        Assert.That((isKept, _dataPlane.Exits), Is.EqualTo(hasFailed && isOutdated ? (false, 1) : (true, 0)));
    }

    // The probe runs in the installed data plane first.
    [TestCase(0, 0, ExpectedResult = "keep")]
    [TestCase(0, 1, ExpectedResult = "restart")]
    [TestCase(1, 0, ExpectedResult = "The new data plane is faulty: denied")]
    [TestCase(1, 1, ExpectedResult = "keep")]
    public async Task<string> Only_a_difference_between_two_data_planes_counts(int installedCode, int runningCode)
    {
        await using var installed = new LocalDataPlane();
        using var probe = new Script($"echo denied; mkdir $folder/first 2>/dev/null && exit {installedCode}; exit {runningCode}");
        try
        {
            return await DataPlaneComparison.NeedsRestartAsync(_dataPlane.Client, installed.Client, [probe.Program], [])
                ? "restart"
                : "keep";
        }
        catch (OperatorException error)
        {
            return error.Message;
        }
    }

    [Test]
    public async Task A_start_removes_the_socket_of_a_killed_run_but_no_file_with_content()
    {
        using var folder = new TempDirectory();
        (string stale, string data) = (Path.Combine(folder.Path, "in.sock"), Path.Combine(folder.Path, "data"));
        using var left = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        left.Bind(new UnixDomainSocketEndPoint(stale));
        await File.WriteAllTextAsync(data, "kept");

        await _dataPlane.Client.StartAsync("test", ["true"], label: "", new ProgramFiles("unused") { OwnSockets = [stale, data] });

        Assert.That(Directory.GetFileSystemEntries(folder.Path), Is.EqualTo([data]));
    }

    [Test]
    public async Task Bad_requests_leave_the_engine_running()
    {
        int pid = await LeaveEngineAsync();
        foreach (
            byte[] garbage in (byte[][])
                [
                    [],
                    [0xFF, 0xFF, 0xFF, 0xFF],
                    [0, 0, 0, 9, 1],
                    [0, 0, 0, 1, 0xFF],
                ]
        )
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(_dataPlane.EndPoint);
            await socket.SendAsync(garbage);
        }

        foreach (DataPlaneAction action in (DataPlaneAction[])[(DataPlaneAction)99, DataPlaneAction.Start, DataPlaneAction.EndConnections])
        {
            var request = new DataPlaneRequest
            {
                Action = action,
                Program = DataPlaneClient.Engine,
                Clients = { "no address" },
            };
            Assert.That(() => _dataPlane.Client.Send(request), Throws.TypeOf<OperatorException>(), action.ToString());
        }

        Assert.That(await PidAsync(), Is.EqualTo(pid));
    }

    public async ValueTask DisposeAsync()
    {
        await _dataPlane.DisposeAsync();
        _launcher.Dispose();
        _engine.Dispose();
    }

    private async Task<int> LeaveEngineAsync(bool isExit = false)
    {
        await using (DataPlaneHost host = Host(isExit))
        {
            await host.ConfigureAsync("{}", CancellationToken.None);
            await host.StartAsync(CancellationToken.None);
        }

        return await PidAsync();
    }

    private async Task<int> PidAsync() =>
        await _dataPlane.Client.DescribeAsync(DataPlaneClient.Engine) is { IsRunning: true } engine ? engine.Pid : 0;

    private DataPlaneHost Host(bool isExit = false)
    {
        string memory = Directory.CreateDirectory(Path.Combine(_engine.Folder, "run")).FullName;
        var site = new VpnSite("n1", IPAddress.Loopback, _engine.Folder, isExit ? memory : _engine.Folder, [])
        {
            IsExit = isExit,
            RuntimeDirectory = memory,
            StateDirectory = _engine.Folder,
        };
        _shelf = new EngineShelf(new VpnSettings(443) { Program = _engine.Program }, site, _launcher, new FleetState());
        return new DataPlaneHost(
            site,
            _dataPlane.Client,
            _shelf,
            new OpenSessions(TimeProvider.System, NullLogger<OpenSessions>.Instance),
            new TrafficMeter(site, new TrafficBook([], 1, _ => { }), TimeProvider.System),
            new AdoptedConfiguration()
        );
    }
}
