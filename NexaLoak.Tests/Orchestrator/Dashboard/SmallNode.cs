using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Dashboard;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The API and the dashboard of a node whose log is the test's own.</summary>
internal sealed class SmallNode(WebApplication app) : IAsyncDisposable
{
    /// <summary>The name by which the node may be asked.</summary>
    public const string Name = "status.example.org";

    /// <summary>Says how its VPN service fares, as the node does that runs one.</summary>
    public VpnReporter Vpn { get; } = (VpnReporter)app.Services.GetRequiredService<IVpnReporter>();

    /// <summary>Where it listens.</summary>
    public Uri Address => new(app.Urls.Single());

    /// <summary>Starts it as the ready leader of the log.</summary>
    public static async Task<SmallNode> StartAsync(FakeLog log)
    {
        var raft = new FakeRaft(log);
        raft.Lead(term: 1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id, SinceLeaderContact = TimeSpan.Zero });
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore()
            .AddSingleton<IRaft>(raft)
            .AddSingleton(log.State)
            .AddSingleton(TimeProvider.System)
            .AddSingleton<FleetProposer>()
            .AddSingleton<FleetRequests>()
            .AddSingleton<FleetUpdates>()
            .AddSingleton<IVpnReporter>(new VpnReporter(new VpnSettings(443) { Run = VpnRun.Child }))
            .AddApi(new NodeDescription("c1", "n1", "vpn.example.com", "example.com", Path.GetTempPath(), Name, new Dictionary<NodeId, string> { [raft.Id] = "n1" }));
        foreach (IStatusSource module in FeatureModules.All)
        {
            builder.Services.AddSingleton(module);
        }

        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        WebApplication app = builder.Build();
        app.UseRouting();
        app.UseGate();
        app.MapStatus();
        app.MapDashboard();
        app.MapApiV1();
        await app.StartAsync();
        return new SmallNode(app);
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
