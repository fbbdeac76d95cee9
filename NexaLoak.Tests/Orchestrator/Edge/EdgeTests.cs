using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Edge;

/// <summary>A front door that leads users to the fleet's servers, with a real HAProxy.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class EdgeTests
{
    private const string Program = "/usr/sbin/haproxy";

    [Test]
    [Long]
    public async Task The_reason_for_a_failed_start_names_the_address()
    {
        Prerequisites.Program(Program);
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        (string file, string map) = (Path.Combine(folder.Path, "haproxy.cfg"), Path.Combine(folder.Path, "map"));
        var settings = new EdgeSettings(IPEndPoint.Parse("192.0.2.77:8443"), Program, 10_000);
        await File.WriteAllTextAsync(map, "");
        await File.WriteAllTextAsync(file, EdgeConfiguration.Write(settings, Path.Combine(folder.Path, "edge.sock"), map));

        ProgramOutcome outcome = await ProgramOutcome.OfAsync(launcher, [Program, "-db", "-f", file], CancellationToken.None);

        Assert.That(outcome.LastLine, Does.Contain("cannot bind").And.Contain("192.0.2.77:8443"));
    }

    [Test]
    [Long]
    public async Task Names_lead_to_their_servers_and_follow_the_fleet_without_a_restart()
    {
        Prerequisites.Program(Program);

        var door = new IPEndPoint(IPAddress.Loopback, Alone.FreePort());
        int port = Alone.FreePort();
        var reached = new ConcurrentQueue<string>();
        TcpListener[] servers = [.. Enumerable.Range(1, 3).Select(number => Listen(number, port, reached))];
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        Array.ForEach([1, 2, 3], number => Add(log, number, port, country: number == 2 ? "nl" : "de"));
        log.Send(new Command { SavePool = new SavePool { Country = "de", Name = "de.vpn.example.com" } });

        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        using var keeper = new EdgeSupervisor(new EdgeSettings(door, Program, 10_000), scratch.Path, launcher, log.State, TimeProvider.System, NullLogger<EdgeSupervisor>.Instance);
        await keeper.StartAsync(CancellationToken.None);
        string running = "";
        await Eventually.HoldsAsync(async () => await AsksAsync("vpn.example.com") && (running = await PidAsync()).Length > 0, "somebody gets through");

        // The supervisor sends one command at a time, and the names last.
        string showNames = $"show map {Path.Combine(scratch.Path, "countries.map")}";
        await Eventually.ReadsAsync(
            () => keeper.AskAsync(showNames, CancellationToken.None),
            names => names.Contains("de.vpn.example.com", StringComparison.Ordinal),
            "HAProxy has the whole table");

        Assert.That(await ReachedAsync("de.vpn.example.com"), Is.EquivalentTo(["n1", "n3"]));
        Assert.That(await ReachedAsync("vpn.example.com"), Is.EquivalentTo(["n1", "n2", "n3"]));

        log.Send(new Command { DrainNode = new DrainNode { Name = "n3" } });
        log.Send(new Command { SavePool = new SavePool { Country = "nl", Name = "nl.vpn.example.com" } });
        await Eventually.HoldsAsync(async () => (await ReachedAsync("nl.vpn.example.com")).SequenceEqual(["n2"]), "a country that is new has its name");
        Assert.That(await ReachedAsync("de.vpn.example.com"), Is.EquivalentTo(["n1"]));
        Assert.That(EdgeUse.Read(await keeper.AskAsync("show stat", CancellationToken.None), log.State.View.Fleet).Select(use => use.Server), Is.EqualTo(["n1", "n2"]));
        Assert.That(await PidAsync(), Is.EqualTo(running));
        await keeper.StopAsync(CancellationToken.None);
        Assert.That(Directory.Exists($"/proc/{running.Split(' ')[0]}"), Is.False, "it ends with the node");
        Array.ForEach(servers, server => server.Dispose());

        async Task<string> PidAsync() => await File.ReadAllTextAsync(Path.Combine(scratch.Path, "haproxy.pid"));

        async Task<string[]> ReachedAsync(string name)
        {
            reached.Clear();
            for (int user = 0; user < 12; user++)
            {
                await AsksAsync(name);
            }

            return [.. reached.Distinct().Order(StringComparer.Ordinal)];
        }

        async Task<bool> AsksAsync(string name)
        {
            int before = reached.Count;
            await HandshakeAsync(door, name);
            return reached.Count > before;
        }
    }

    [Test]
    [Long]
    public async Task The_next_node_adopts_the_proxy_and_its_table_unless_the_settings_have_changed()
    {
        Prerequisites.Program(Program);

        var settings = new EdgeSettings(new IPEndPoint(IPAddress.Loopback, Alone.FreePort()), Program, 10_000);
        int port = Alone.FreePort();
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        Array.ForEach([1, 2, 3], number => Add(log, number, port, country: number == 2 ? "nl" : "de"));
        log.Send(new Command { SavePool = new SavePool { Country = "de", Name = "de.vpn.example.com" } });
        await using var scratch = new ScratchFolder();
        await using var dataPlane = new LocalDataPlane();
        using var launcher = new ChildLauncher();
        var slot = new ProcessSlot("HAProxy", launcher);
        string socket = Path.Combine(scratch.Path, "edge.sock");
        EdgeTable first = EdgeTable.Empty.Follow(log.State.View.Fleet);
        int pid = await RunNodeAsync(settings, log.State, first);

        string record = Path.Combine(scratch.Path, "haproxy.pid");
        File.Delete(record);
        using (EdgeSupervisor replaying = Supervisor(settings, new FleetState(), new FakeRaft(new FakeLog())))
        {
            await replaying.StartAsync(CancellationToken.None);
            await Eventually.Holds(() => File.Exists(record), "a node without a leader adopts it");
            Assert.That(await HasTableAsync(first), Is.True);
            await replaying.StopAsync(CancellationToken.None);
        }

        Assert.That(await HasTableAsync(first), Is.True, "an empty state removes no server");
        log.Send(new Command { DrainNode = new DrainNode { Name = "n1" } });
        Assert.That(await RunNodeAsync(settings, log.State, first.Follow(log.State.View.Fleet)), Is.EqualTo(pid));
        Assert.That(
            await RunNodeAsync(settings with { MostPerClient = 5 }, log.State, EdgeTable.Empty.Follow(log.State.View.Fleet)),
            Is.Not.EqualTo(pid));

        EdgeSupervisor Supervisor(EdgeSettings edge, FleetState state, FakeRaft? raft = null) =>
            new(edge, scratch.Path, launcher, state, TimeProvider.System, NullLogger<EdgeSupervisor>.Instance, dataPlane.Client, raft);

        async Task<int> RunNodeAsync(EdgeSettings edge, FleetState state, EdgeTable expected)
        {
            using EdgeSupervisor supervisor = Supervisor(edge, state);
            await supervisor.StartAsync(CancellationToken.None);
            await Eventually.HoldsAsync(() => HasTableAsync(expected), "HAProxy has the table");
            await supervisor.StopAsync(CancellationToken.None);
            return (await dataPlane.Client.DescribeAsync(DataPlaneClient.EdgeProxy)).Pid;
        }

        async Task<bool> HasTableAsync(EdgeTable expected)
        {
            try
            {
                EdgeTable? table = EdgeTableReader.Parse(
                    await slot.AskAsync(socket, "show servers state", CancellationToken.None),
                    await slot.AskAsync(socket, $"show map {Path.Combine(scratch.Path, "countries.map")}", CancellationToken.None));
                return table is not null && table.Places.SequenceEqual(expected.Places) && table.Names.SequenceEqual(expected.Names);
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                return false;
            }
        }
    }

    [Test]
    [Long]
    public async Task Connections_over_the_limit_are_rejected_only_on_request_and_never_counted([Values] bool rejects)
    {
        Prerequisites.Program(Program);

        var settings = new EdgeSettings(new IPEndPoint(IPAddress.Loopback, Alone.FreePort()), Program, 5) { RejectsExcess = rejects };
        int port = Alone.FreePort();
        var reached = new ConcurrentQueue<string>();
        using TcpListener server = Listen(1, port, reached);
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        Add(log, 1, port, "de");
        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        using var proxy = new EdgeSupervisor(settings, scratch.Path, launcher, log.State, TimeProvider.System, NullLogger<EdgeSupervisor>.Instance);
        await proxy.StartAsync(CancellationToken.None);
        await Eventually.HoldsAsync(async () => await ConnectAsync(1) == 1, "the proxy forwards");

        Assert.That(await ConnectAsync(40), rejects ? Is.LessThan(20) : Is.EqualTo(40));
        Assert.That(await proxy.AskAsync("show table door", CancellationToken.None), Does.Match(@"gpc0=[12]?\d "));
        await proxy.StopAsync(CancellationToken.None);

        async Task<int> ConnectAsync(int count)
        {
            reached.Clear();
            await Task.WhenAll(Enumerable.Range(0, count).Select(_ => HandshakeAsync(settings.Listen, "vpn.example.com")));
            return reached.Count;
        }
    }

    [Test]
    [Long]
    public async Task An_entry_server_keeps_a_user_on_one_exit_fails_over_and_checks_itself()
    {
        Prerequisites.Program(Program);

        var settings = EdgeSettings.ForEntry(configured: null, IPAddress.Loopback, Alone.FreePort());
        int port = Alone.FreePort();
        var reached = new ConcurrentQueue<string>();
        Dictionary<string, TcpListener> exits = Enumerable.Range(1, 2).ToDictionary(n => $"n{n}", n => Listen(n, port, reached));
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        Array.ForEach([1, 2], number => Add(log, number, port, "de"));
        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        using var proxy = new EdgeSupervisor(
            settings, scratch.Path, launcher, log.State, TimeProvider.System, NullLogger<EdgeSupervisor>.Instance);
        var check = new EntryCheck(proxy, log.State);
        Assert.That((await check.RunAsync(default)).Stage, Is.EqualTo(CheckStage.Engine));
        await proxy.StartAsync(CancellationToken.None);
        await Eventually.HoldsAsync(
            async () => (await check.RunAsync(default)).Stage == CheckStage.None
                && EdgeUse.Read(await proxy.AskAsync("show stat", default), log.State.View.Fleet).Count(use => use.State == "UP") == 2,
            "HAProxy has both exits");

        string first = (await ReachedAsync()).Distinct().Single();
        exits[first].Dispose();
        Assert.That(await ReachedAsync(), Has.Length.EqualTo(6).And.None.EqualTo(first));

        Array.ForEach([.. exits.Values], exit => exit.Dispose());
        await Eventually.HoldsAsync(async () => (await check.RunAsync(default)).Stage == CheckStage.Egress, "the check fails");
        await proxy.StopAsync(CancellationToken.None);

        // One byte of a fragmented ClientHello.
        async Task<string[]> ReachedAsync()
        {
            reached.Clear();
            for (int connection = 0; connection < 6; connection++)
            {
                using var client = new TcpClient();
                await client.ConnectAsync(settings.Listen);
                await client.Client.SendAsync(new byte[] { 0x16 });
                await client.Client.ReceiveAsync(new byte[1]);
            }

            return [.. reached];
        }
    }

    [Test]
    public async Task An_exit_node_with_an_edge_setting_is_degraded()
    {
        var settings = new EdgeSettings(new IPEndPoint(IPAddress.Loopback, 1), Program, 1);
        using var launcher = new ChildLauncher();
        using var proxy = new EdgeSupervisor(
            settings, "", launcher, new FleetState(), TimeProvider.System, NullLogger<EdgeSupervisor>.Instance)
        {
            Refusal = EdgeSettings.NotOnExit("n4"),
        };

        await proxy.StartAsync(CancellationToken.None);
        await Eventually.Holds(() => proxy.Health.DegradedSince is not null, "the controller is degraded");
        await proxy.StopAsync(CancellationToken.None);
    }

    [Test]
    public void Whoever_has_a_place_keeps_it_when_others_come_and_go()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        EdgeTable first = EdgeTable.Empty.Follow(log.State.View.Fleet);
        log.Send(new Command { DrainNode = new DrainNode { Name = "n1" } });
        EdgeTable second = first.Follow(log.State.View.Fleet);

        Assert.That(first.CommandsTo(second, "map"), Is.EqualTo(["set server all/place1 state maint"]));
        log.Send(new Command { DrainNode = new DrainNode { Name = "n1", IsOver = true } });
        Assert.That(second.CommandsTo(second.Follow(log.State.View.Fleet), "map"), Is.EqualTo(["set server all/place1 addr 10.0.0.1 port 443", "set server all/place1 state ready"]));
    }

    private static async Task HandshakeAsync(IPEndPoint door, string name)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(door);
            await using var stream = new SslStream(client.GetStream());
            await stream.AuthenticateAsClientAsync(name);
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            // The servers of this test hear who comes, and hang up.
        }
    }

    private static void Add(FakeLog log, int number, int port, string country)
    {
        log.Send(new Command { RegisterNode = new RegisterNode { Name = $"n{number}", Address = $"127.0.3.{number}", ServicePort = (uint)port, ApiAddress = "127.0.0.1:1" } }, (ulong)number);
        log.Send(new Command { DescribeNode = new DescribeNode { Country = country } }, (ulong)number);
        log.Send(FleetBuilder.Judge(number, NodeHealth.Healthy, ControlState.Reachable));
    }

    private static TcpListener Listen(int number, int port, ConcurrentQueue<string> reached)
    {
        var listener = new TcpListener(IPAddress.Parse($"127.0.3.{number}"), port);
        listener.Start();
        _ = Task.Run(async () =>
        {
            byte[] hello = new byte[4096];
            while (true)
            {
                using Socket user = await listener.AcceptSocketAsync();

                // Looks at the server's health say nothing.
                if (await user.ReceiveAsync(hello) > 0)
                {
                    reached.Enqueue($"n{number}");
                }
            }
        });
        return listener;
    }
}
