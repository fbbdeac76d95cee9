using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Tests.Orchestrator.Controllers;

/// <summary>A complete node in the test's own process, where the test can reach its controllers.</summary>
internal sealed class HostedNode : IAsyncDisposable
{
    private readonly WebApplication _app;

    public HostedNode(string config, TimeProvider? clock = null)
    {
        Configuration = NodeConfigurationReader.Read(config);
        Directory.CreateDirectory(Configuration.DataDirectory);
        Directory.CreateDirectory(Configuration.RuntimeDirectory);
        var standing = new Standing(Configuration.DataDirectory, !Configuration.Self.IsJoined, Configuration.Tls.Certificate);
        NodeServices.Map(_app = NodeServices.Build(Configuration, standing, LogFormat.Text, clock));
        Controllers = [.. _app.Services.GetServices<IHostedService>().OfType<Controller>()];
    }

    public NodeConfiguration Configuration { get; }

    public IReadOnlyList<Controller> Controllers { get; }

    public IServiceProvider Services => _app.Services;

    public NodeStatus Status => _app.Services.GetRequiredService<StatusReader>().Read();

    public bool IsStopping => _app.Lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Turns on the features whose controllers a node has only on request.</summary>
    public static void EnableEverything(JsonObject root, string directory)
    {
        root["vpn"]!["run"] = "child";
        root["edge"] = new JsonObject { ["listen"] = $"127.0.0.1:{Alone.FreePort()}" };
        root["runtimeDirectory"] = Path.Combine(directory, "run");
    }

    public Task StartAsync() => _app.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}
