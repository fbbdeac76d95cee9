using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Clock;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Live updates of the users of a running engine.</summary>
[Parallelizable]
public sealed class RunningUsersTests
{
    private static readonly VpnSettings Settings = new(443) { Run = VpnRun.Child };

    [Test]
    public async Task A_user_whom_a_wrong_clock_expired_returns_when_it_is_corrected()
    {
        using var files = new FleetFiles();
        var clock = new SkewedClock(TimeProvider.System) { Skew = TimeSpan.FromDays(40) };
        FleetUsers users = OneUserForThirtyDays();
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, users);
        using EngineSupervisor engine = Supervise(host, clock);
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        var running = new RunningUsers(
            Settings,
            SiteIn(files),
            host,
            engine,
            sessions,
            new(sessions, clock, NullLogger<EngineLoad>.Instance),
            clock,
            NullLogger<RunningUsers>.Instance
        );

        await running.FollowAsync(users, CancellationToken.None);
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Is.Empty);

        clock.Skew = TimeSpan.Zero;
        await running.FollowAsync(users, CancellationToken.None);
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task The_log_says_that_a_silent_engine_timed_out()
    {
        using var files = new FleetFiles();
        using var log = new LogSink();
        TimeProvider clock = TimeProvider.System;
        VpnSite site = SiteIn(files);
        using var silent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        silent.Bind(new UnixDomainSocketEndPoint(site.UsersSocket));
        silent.Listen();
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, FleetUsers.None);
        using EngineSupervisor engine = Supervise(host, clock);
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        var running = new RunningUsers(
            Settings,
            site,
            host,
            engine,
            sessions,
            new(sessions, clock, NullLogger<EngineLoad>.Instance),
            clock,
            log.CreateLogger<RunningUsers>()
        );

        await running.FollowAsync(OneUserForThirtyDays(), CancellationToken.None);

        Assert.That(log.Warnings, Has.One.EndsWith("the live update failed: The request timed out."));
    }

    [Test]
    public async Task An_overloaded_engine_that_misses_the_timeout_is_asked_again_and_not_restarted()
    {
        using var files = new FleetFiles();
        using var log = new LogSink();
        TimeProvider clock = TimeProvider.System;
        VpnSite site = SiteIn(files);
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        sessions.Follow(new ListedConnections { StarvedBy = clock });
        var load = new EngineLoad(sessions, clock, log.CreateLogger<EngineLoad>());
        await using IAsyncDisposable api = await UsersApiMock.StartAsync(site.UsersSocket, (_, aborted) =>
            load.IsOverloaded ? Task.CompletedTask : Task.Delay(Timeout.Infinite, aborted)
        );
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, FleetUsers.None);
        using EngineSupervisor engine = Supervise(host, clock);
        var running = new RunningUsers(Settings, site, host, engine, sessions, load, clock, log.CreateLogger<RunningUsers>());

        await running.FollowAsync(OneUserForThirtyDays(), CancellationToken.None);

        Assert.That(log.Warnings, Is.Empty);
        Assert.That(log.Informations, Has.One.EqualTo("Updated VPN users: 1 added, 0 removed."));
    }

    [Test]
    public async Task An_engine_that_is_still_starting_gets_the_change_without_another_restart()
    {
        using var files = new FleetFiles();
        using var log = new LogSink();
        var clock = new ManualTimeProvider();
        VpnSite site = SiteIn(files);
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, FleetUsers.None);
        EngineSupervisor engine = Supervise(host, clock);
        await using var supervising = RunningWork.Start(engine);
        engine.Start();
        await Eventually.Holds(() => engine.Runs == 1, "the engine starts");
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        var load = new EngineLoad(sessions, clock, log.CreateLogger<EngineLoad>());
        var running = new RunningUsers(Settings, site, host, engine, sessions, load, TimeProvider.System, log.CreateLogger<RunningUsers>());
        using var starting = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        starting.Bind(new UnixDomainSocketEndPoint(site.UsersSocket));
        starting.Listen();

        Task update = running.FollowAsync(OneUserForThirtyDays(), CancellationToken.None);
        for (int reset = 0; reset < 5; reset++)
        {
            (await starting.AcceptAsync().WaitAsync(Eventually.Limit)).Dispose();
        }

        starting.Close();
        await using IAsyncDisposable api = await UsersApiMock.StartAsync(site.UsersSocket, (_, _) => Task.CompletedTask);
        await update;

        Assert.That(log.Warnings, Is.Empty);
        Assert.That((load.HasUpdatedRecently, engine.Runs), Is.EqualTo((true, 1)));
    }

    [Test]
    public async Task A_removal_overtakes_an_import_and_can_be_undone_during_it([Values] bool isUndone)
    {
        const int Imported = 5 * UserUpdate.BatchSize;
        using var files = new FleetFiles();
        TimeProvider clock = TimeProvider.System;
        VpnSite site = SiteIn(files);
        FleetUsers before = OneUserForThirtyDays();
        FleetUsers all = before.Set(NumberedUsers(Imported));
        ConcurrentQueue<bool> removals = [];
        await using IAsyncDisposable api = await UsersApiMock.StartAsync(site.UsersSocket, (request, _) =>
        {
            removals.Enqueue(request.Operation.Type.EndsWith("RemoveUserOperation", StringComparison.Ordinal));
            return Task.CompletedTask;
        });
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, before);
        using EngineSupervisor engine = Supervise(host, clock);
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        var load = new EngineLoad(sessions, clock, NullLogger<EngineLoad>.Instance);
        var running = new RunningUsers(Settings, site, host, engine, sessions, load, clock, NullLogger<RunningUsers>.Instance);

        await running.FollowAsync(() => removals.IsEmpty || (isUndone && removals.Contains(true)) ? all : all.Remove("anna"), default);

        int served = isUndone ? Imported + 1 : Imported;
        Assert.That(removals.ToList().IndexOf(true), Is.InRange(1, 2 * UserUpdate.BatchSize));
        Assert.That(removals.Count(isRemoval => !isRemoval), Is.AtLeast(served));
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Has.Count.EqualTo(served));
        Assert.That(running.Applied!.Users.ContainsKey("anna"), Is.EqualTo(isUndone));
    }

    [Test]
    public async Task A_long_removal_closes_connections_as_it_advances()
    {
        const int Count = 5 * UserUpdate.BatchSize;
        using var files = new FleetFiles();
        TimeProvider clock = TimeProvider.System;
        VpnSite site = SiteIn(files);
        FleetUsers all = FleetUsers.None.Set(NumberedUsers(Count));
        var connections = new ListedConnections();
        connections.Open.AddRange(all.Served(0).Keys.Select(label => new UserConnection(label, new IPEndPoint(IPAddress.Loopback, 1))));
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        sessions.Follow(connections);
        (int calls, int openAtLastCall) = (0, Count);
        await using IAsyncDisposable api = await UsersApiMock.StartAsync(site.UsersSocket, (_, _) =>
        {
            if (Interlocked.Increment(ref calls) == Count)
            {
                sessions.EndRevoked();
                openAtLastCall = connections.Open.Count;
            }

            return Task.CompletedTask;
        });
        await using var host = new FakeHost(files.Root);
        await ConfigureAsync(host, all);
        using EngineSupervisor engine = Supervise(host, clock);
        var load = new EngineLoad(sessions, clock, NullLogger<EngineLoad>.Instance);
        var running = new RunningUsers(Settings, site, host, engine, sessions, load, clock, NullLogger<RunningUsers>.Instance);

        await running.FollowAsync(FleetUsers.None, default);

        Assert.That(openAtLastCall, Is.AtMost(2 * UserUpdate.BatchSize));
        Assert.That(connections.Open, Is.Empty);
    }

    private static IEnumerable<FleetUser> NumberedUsers(int count) =>
        Enumerable
            .Range(2, count)
            .Select(number => new FleetUser
            {
                Name = $"u{number}",
                Number = (ulong)number,
                Id = $"{number}",
            });

    private static FleetUsers OneUserForThirtyDays()
    {
        var anna = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "a",
            ExpiresUnixMs = DateTimeOffset.UtcNow.AddDays(30).ToUnixTimeMilliseconds(),
        };
        return FleetUsers.None with { Users = FleetUsers.None.Users.Add(anna.Name, anna) };
    }

    private static async Task ConfigureAsync(FakeHost host, FleetUsers users)
    {
        JsonObject root = UserLists.Read(
            """{ "inbounds": [{ "tag": "in", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }] } }] }"""
        );
        UserSeat.SetApart(root);
        await host.ConfigureAsync(UserLists.Write(root, users.Served(0)), CancellationToken.None);
    }

    private static VpnSite SiteIn(FleetFiles files) =>
        new("n1", IPAddress.Loopback, files.Root, files.Root, []) { UsersSocket = Path.Combine(files.Root, "users.sock") };

    private static EngineSupervisor Supervise(FakeHost host, TimeProvider clock) =>
        new(Settings, host, new VpnReporter(Settings), clock, NullLogger<EngineSupervisor>.Instance);
}
