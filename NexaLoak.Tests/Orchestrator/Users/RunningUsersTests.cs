using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.Clock;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Whom a running engine lets in as the time changes.</summary>
[Parallelizable]
public sealed class RunningUsersTests
{
    [Test]
    public async Task A_user_whom_a_wrong_clock_expired_returns_when_it_is_corrected()
    {
        using var files = new FleetFiles();
        var clock = new SkewedClock(TimeProvider.System) { Skew = TimeSpan.FromDays(40) };
        var anna = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "a",
            ExpiresUnixMs = DateTimeOffset.UtcNow.AddDays(30).ToUnixTimeMilliseconds(),
        };
        FleetUsers users = FleetUsers.None with { Users = FleetUsers.None.Users.Add(anna.Name, anna) };
        JsonObject root = UserLists.Read(
            """{ "inbounds": [{ "tag": "in", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }] } }] }"""
        );
        UserSeat.SetApart(root);
        await using var host = new FakeHost(files.Root);
        await host.ConfigureAsync(UserLists.Write(root, users.Served(0)), CancellationToken.None);

        var settings = new VpnSettings(443) { Run = VpnRun.Child };
        var site = new VpnSite("n1", IPAddress.Loopback, files.Root, files.Root, [])
        {
            UsersSocket = Path.Combine(files.Root, "users.sock"),
        };
        using var engine = new EngineSupervisor(settings, host, new VpnReporter(settings), clock, NullLogger<EngineSupervisor>.Instance);
        var sessions = new OpenSessions(clock, NullLogger<OpenSessions>.Instance);
        var running = new RunningUsers(settings, site, host, engine, sessions, clock, NullLogger<RunningUsers>.Instance);

        await running.FollowAsync(users, CancellationToken.None);
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Is.Empty);

        clock.Skew = TimeSpan.Zero;
        await running.FollowAsync(users, CancellationToken.None);
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Has.Count.EqualTo(1));
    }
}
