using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>User changes that reach the running engine, while a full disk keeps them out of its config file.</summary>
public sealed class UnsavedUsersTests
{
    [TestCase(false, TestName = "A_user_who_is_added_and_removed_on_a_full_disk_loses_access")]
    [TestCase(true, TestName = "A_user_who_is_removed_and_added_on_a_full_disk_regains_access")]
    public async Task A_change_that_is_undone_on_a_full_disk_is_undone_in_the_engine(bool isServedAtFirst)
    {
        using var folder = new TemporaryFolder();
        FleetUsers with = FleetUsers.None with
        {
            Users = FleetUsers.None.Users.Add(
                "anna",
                new FleetUser
                {
                    Name = "anna",
                    Number = 1,
                    Id = "a",
                }
            ),
        };
        (FleetUsers first, FleetUsers changed) = isServedAtFirst ? (with, FleetUsers.None) : (FleetUsers.None, with);
        JsonObject root = UserLists.Read(
            """{ "inbounds": [{ "tag": "in", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }] } }] }"""
        );
        UserSeat.SetApart(root);
        string saved = UserLists.Write(root, first.Served(0));
        await using var host = new FakeHost(folder.FullName);
        await host.ConfigureAsync(saved, CancellationToken.None);
        host.OnConfigure = _ =>
        {
            File.WriteAllText(host.File, saved);
            throw new IOException("No space left on device");
        };

        var settings = new VpnSettings(443) { Run = VpnRun.Child };
        var site = new VpnSite("n1", IPAddress.Loopback, folder.FullName, folder.FullName, []) { UsersSocket = folder.File("users.sock") };
        var isAccepted = new ConcurrentQueue<bool>();
        await using WebApplication engine = await UsersApiMock.StartAsync(site.UsersSocket, (request, _) =>
        {
            isAccepted.Enqueue(request.Operation.Type.EndsWith("AddUserOperation", StringComparison.Ordinal));
            return Task.CompletedTask;
        });
        TimeProvider time = TimeProvider.System;
        using var supervisor = new EngineSupervisor(settings, host, new VpnReporter(settings), time, NullLogger<EngineSupervisor>.Instance);
        var sessions = new OpenSessions(time, NullLogger<OpenSessions>.Instance);
        var running = new RunningUsers(
            settings,
            site,
            host,
            supervisor,
            sessions,
            new(sessions, time, NullLogger<EngineLoad>.Instance),
            time,
            NullLogger<RunningUsers>.Instance
        );

        // The node retries a call to the engine that has timed out.
        await Eventually.RepeatAsync(() => FollowAsync(changed, !isServedAtFirst), "the engine has the change");
        await Eventually.RepeatAsync(() => FollowAsync(first, isServedAtFirst), "the change is undone in the engine");

        host.OnConfigure = _ => { };
        await running.FollowAsync(first, CancellationToken.None);
        Assert.That(UserLists.LabelsIn(await File.ReadAllLinesAsync(host.File)).ToList(), Is.EquivalentTo(first.Served(0).Keys));

        async Task<bool> FollowAsync(FleetUsers users, bool expected)
        {
            await running.FollowAsync(users, CancellationToken.None);
            return !isAccepted.IsEmpty && isAccepted.Last() == expected;
        }
    }
}
