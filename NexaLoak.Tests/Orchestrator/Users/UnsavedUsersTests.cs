using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>User changes that reach the running engine, while a full disk keeps them out of its config file.</summary>
public sealed class UnsavedUsersTests
{
    private const int FrameHeaderBytes = 5;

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
        await using WebApplication engine = await StartEngineAsync(site.UsersSocket, isAccepted);
        TimeProvider time = TimeProvider.System;
        using var supervisor = new EngineSupervisor(settings, host, new VpnReporter(settings), time, NullLogger<EngineSupervisor>.Instance);
        var sessions = new OpenSessions(time, NullLogger<OpenSessions>.Instance);
        var running = new RunningUsers(
            settings,
            site,
            host,
            supervisor,
            sessions,
            new(sessions, time),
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

    // Answers the engine's gRPC call, and records whether it added or removed the user.
    private static async Task<WebApplication> StartEngineAsync(string socket, ConcurrentQueue<bool> isAccepted)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EmbeddedHostLifetime>();
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2));
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body);
            AlterInboundRequest request = AlterInboundRequest.Parser.ParseFrom(body.ToArray()[FrameHeaderBytes..]);
            isAccepted.Enqueue(request.Operation.Type.EndsWith("AddUserOperation", StringComparison.Ordinal));
            context.Response.ContentType = "application/grpc";
            await context.Response.Body.WriteAsync(new byte[FrameHeaderBytes]);
            context.Response.AppendTrailer("grpc-status", "0");
        });
        await app.StartAsync();
        return app;
    }
}
