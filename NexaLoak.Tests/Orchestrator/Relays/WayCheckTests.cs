using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Whether users get to a service by some way, tried against what may be at its end.</summary>
[Slow]
public sealed class WayCheckTests
{
    private const string Page = "abc";

    private static readonly NodeDescription Self =
        new("c1", "n1", "vpn.example.com", "example.com", Path.GetTempPath(), "", new Dictionary<NodeId, string>());

    [Test]
    public async Task A_way_to_a_service_with_a_page_has_to_bring_the_whole_page()
    {
        FleetState state = State();
        var page = new ObserversPage(state, new FleetProposer(new FakeRaft(new FakeLog()), TimeProvider.System), Self);
        Assert.That(await TryAsync(state, page.AnswerAsync), Is.True);
        Assert.That(await TryAsync(state, context => context.Response.WriteAsync("Welcome to some other server!")), Is.False);
    }

    [Test]
    public async Task A_way_to_a_service_without_a_page_has_to_stay_open()
    {
        Assert.That(await TryAsync(connection => connection.ReceiveAsync(new byte[1])), Is.True, "it waits for what the client has to say");
        Assert.That(await TryAsync(connection => connection.SendAsync("SSH-2.0-x\r\n"u8.ToArray())), Is.True, "it speaks first");
        Assert.That(await TryAsync(_ => Task.CompletedTask), Is.False, "it has nobody to lead to");
    }

    [Test]
    public async Task A_port_that_nobody_has_is_no_way()
    {
        IPEndPoint nobody = LoopbackPort.Reserve();
        Assert.That(await Check(State(), hasPage: false).GetsThroughAsync(nobody, CancellationToken.None), Is.False);
        Assert.That(await Check(State(), hasPage: true).GetsThroughAsync(nobody, CancellationToken.None), Is.False);
    }

    private static FleetState State()
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        Assert.That(log.Send(new Command { OpenPage = new OpenPage { Path = Page } }).Accepted, Is.True);
        return log.State;
    }

    private static WayCheck Check(FleetState state, bool hasPage) => new(
        state, new ServedPort(IsTls: false, hasPage), Self);

    private static async Task<bool> TryAsync(FleetState state, RequestDelegate answer)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        await using WebApplication service = builder.Build();
        service.Run(answer);
        await service.StartAsync();
        return await Check(state, hasPage: true).GetsThroughAsync(IPEndPoint.Parse(new Uri(service.Urls.Single()).Authority), CancellationToken.None);
    }

    private static async Task<bool> TryAsync(Func<Socket, Task> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<bool> check = Check(State(), hasPage: false).GetsThroughAsync((IPEndPoint)listener.LocalEndpoint, CancellationToken.None);
        using (Socket connection = await listener.AcceptSocketAsync())
        {
            await serve(connection);
        }

        return await check;
    }
}
