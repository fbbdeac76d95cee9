using System.Net;
using System.Reflection;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>When a server reports its traffic, and what it does if it cannot count.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class TrafficReporterTests
{
    [Test]
    public async Task A_report_waits_until_a_quota_is_nearly_used_up()
    {
        await using Server server = await Server.StartAsync();
        Assert.That(await server.ReadAsync(100), Is.EqualTo(100));
        Assert.That(await server.ReadAsync(300), Is.EqualTo(100), "200 are less than a quarter of the remaining 900");
        Assert.That(await server.ReadAsync(400), Is.EqualTo(400));
        Assert.That(await server.ReadAsync(1_000), Is.EqualTo(1_000));
        Assert.That(server.Anna.IsUsedUp(server.Now), Is.True);
        Assert.That(await server.ReadAsync(2_000), Is.EqualTo(2_000), "held back, it would count after a reset");
    }

    [Test]
    public async Task A_lost_report_that_uses_up_a_quota_is_repeated_at_the_next_reading()
    {
        await using Server server = await Server.StartAsync();
        server.Raft.LosesForwarded = true;
        Assert.That(await server.ReadAsync(1_000), Is.Zero);

        server.Raft.LosesForwarded = false;
        Assert.That(await server.ReadAsync(1_000), Is.EqualTo(1_000));
    }

    [Test]
    public void What_other_servers_report_makes_waiting_traffic_urgent()
    {
        var fleet = new CountingFleet();
        TrafficPart waiting = CountingFleet.Part(10, CountingFleet.Start);
        Assert.That(Quota.IsUrgent(fleet.State, waiting, CountingFleet.Start), Is.False);

        fleet.Pass(60, server: 2);
        Assert.That(Quota.IsUrgent(fleet.State, waiting, CountingFleet.Start), Is.True);
    }

    [Test]
    public async Task Counting_continues_when_the_socket_file_is_deleted()
    {
        await using Server server = await Server.StartAsync();
        await server.ReadAsync(100);
        File.Delete(server.Socket);

        Assert.That(await server.ReadAsync(500), Is.EqualTo(500));
    }

    [Test]
    public async Task An_API_that_keeps_failing_is_an_error_and_no_byte_is_lost_when_it_recovers()
    {
        await using Server server = await Server.StartAsync();
        await server.ReadAsync(100);
        server.Fails = true;
        await server.ReadAsync(200);
        server.Time.Advance(TimeSpan.FromSeconds(25));
        await server.ReadAsync(300);
        server.Time.Advance(TimeSpan.FromSeconds(5));

        Assert.That(() => server.ReadAsync(400), Throws.TypeOf<OperatorException>().With.Message.StartsWith("Traffic is not counted"));
        server.Fails = false;
        Assert.That(await server.ReadAsync(500), Is.EqualTo(500));
    }

    [TestCase(false, true)]
    [TestCase(true, false)]
    public async Task An_engine_that_is_stopped_or_has_no_users_needs_no_API(bool isRunning, bool hasApi)
    {
        await using Server server = await Server.StartAsync(isRunning, hasApi);
        server.Fails = true;
        await server.ReadAsync(0);
        server.Time.Advance(TimeSpan.FromHours(1));

        Assert.That(() => server.ReadAsync(0), Throws.Nothing);
    }

    // A voter with the user anna, whose quota is 1,000 bytes. Passes are called directly, because a moving clock would time readings out.
    private sealed class Server : IAsyncDisposable
    {
        private static readonly MethodInfo Pass = typeof(TrafficReporter).GetMethod(
            "ReconcileAsync",
            BindingFlags.Instance | BindingFlags.NonPublic
        )!;

        private readonly TempDirectory _folder = new();
        private readonly FakeLog _log = new();
        private readonly EngineCount _counter = new() { Name = "user>>>nexaloak-user-1-0a1b2c3d>>>traffic>>>downlink" };
        private readonly FakeHost _host;
        private readonly TrafficMeter _meter;
        private readonly TrafficReporter _reporter;
        private WebApplication? _engine;

        private Server()
        {
            Raft = new FakeRaft(_log);
            Raft.Lead(term: 1);
            Raft.Alter(status => status with { IsReady = true });
            var proposer = new FleetProposer(Raft, Time);
            var anna = new UserRecord
            {
                Name = "anna",
                Id = "00000000-0000-4000-8000-000000000001",
                QuotaBytes = 1_000,
            };
            foreach (
                Command command in (Command[])
                    [FleetBuilder.Agree(), FleetBuilder.Register(1), new() { SaveUsers = new() { Users = { anna } } }]
            )
            {
                proposer.TryForward(command);
            }

            var site = new VpnSite("n1", IPAddress.Loopback, _folder.Path, _folder.Path, []) { UsersSocket = Socket };
            var book = new TrafficBook([], 1, _ => { });
            (_host, _meter) = (new FakeHost(_folder.Path), new TrafficMeter(site, book, Time));
            _reporter = new TrafficReporter(
                site,
                _meter,
                book,
                _host,
                Raft,
                _log.State,
                proposer,
                Time,
                NullLogger<TrafficReporter>.Instance
            );
        }

        public ManualTimeProvider Time { get; } = new();

        public FakeRaft Raft { get; }

        public bool Fails { get; set; }

        public string Socket => Path.Combine(_folder.Path, "api.sock");

        public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

        public FleetUser Anna => _log.State.View.Fleet.Users.Users["anna"];

        public static async Task<Server> StartAsync(bool isRunning = true, bool hasApi = true)
        {
            var server = new Server();
            System.Text.Json.Nodes.JsonObject configuration = [];
            if (hasApi)
            {
                EngineApi.Open(configuration, server.Socket);
            }

            await File.WriteAllTextAsync(server._host.File, configuration.ToString());
            await (isRunning ? server._host.StartAsync(CancellationToken.None) : Task.CompletedTask);
            server._engine = await EngineDouble.ListenAsync(server.Socket, (_, _) =>
                server.Fails ? throw new IOException("The API fails.") : new QueryStatsResponse { Stat = { server._counter } }.ToByteArray()
            );
            await server._meter.BeginAsync();
            return server;
        }

        // Runs one pass with the engine's counter at this value, and returns what the fleet has counted.
        public async Task<ulong> ReadAsync(long total)
        {
            _counter.Value = total;
            await (Task)Pass.Invoke(_reporter, [CancellationToken.None])!;
            return Balance.Of(Anna, _log.State.View.Fleet.Traffic, Now).DownloadBytes;
        }

        public async ValueTask DisposeAsync()
        {
            _reporter.Dispose();
            _meter.Dispose();
            await _engine!.DisposeAsync();
            _folder.Dispose();
        }
    }
}
