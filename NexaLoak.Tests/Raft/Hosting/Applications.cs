using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NexaLoak.Tests.Node;
using Raft.Core.Consensus;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

/// <summary>Applications that form one cluster on loopback, with their logs in memory. Node 1 wins the first election.</summary>
internal sealed class Applications(int size, Func<IRaftBuilder, IRaftBuilder>? useStateMachine = null) : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];

    public IPEndPoint[] RaftPorts { get; } = [.. Enumerable.Range(0, size).Select(static _ => LoopbackPort.Reserve())];

    public LogSink Log { get; } = new();

    public static IRaft NodeOf(IHost host) => host.Services.GetRequiredService<IRaft>();

    public WebApplication AddWeb(Action<WebApplicationBuilder>? configure = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls($"http://{LoopbackPort.Reserve()}");
        builder.Services.AddRouting();
        AddNode(builder);
        configure?.Invoke(builder);
        WebApplication app = builder.Build();
        _hosts.Add(app);
        return app;
    }

    public IHost AddWorker(Action<IServiceCollection>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        AddNode(builder);
        configure?.Invoke(builder.Services);
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    /// <summary>Starts all applications, and waits until their nodes are ready.</summary>
    public async Task StartAsync()
    {
        await Task.WhenAll(Enumerable.Reverse(_hosts).Select(static host => host.StartAsync()));
        await Eventually.Holds(() => _hosts.All(static host => NodeOf(host).Status.IsReady), "all nodes are ready");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in Enumerable.Reverse(_hosts))
        {
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        Log.Dispose();
    }

    private void AddNode(IHostApplicationBuilder builder)
    {
        int id = _hosts.Count + 1;
        builder.Logging.AddProvider(Log);
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = Eventually.Limit);
        builder.Services.AddSingleton<IRaftStorage>(static _ => new MemoryStorage());
        IRaftBuilder raft = builder.Services.AddRaft(options => Describe(options, id)).UseGrpcTransport();
        _ = useStateMachine?.Invoke(raft) ?? raft.UseStateMachine<JournalMachine>();
    }

    private void Describe(RaftHostOptions options, int id)
    {
        (options.ClusterId, options.NodeId) = ("applications", (ulong)id);
        options.Transport.AllowPlaintextOnLoopback = true;
        options.Transport.ConnectTimeout = options.Transport.KeepAliveTimeout = Eventually.Limit;
        options.Consensus = new RaftOptions
        {
            ElectionTicks = 30,
            CheckQuorum = false,
            Priority = id == 1 ? 100 : 0,
        };
        for (int i = 0; i < size; i++)
        {
            options.Peers[$"{i + 1}"] = $"http://{RaftPorts[i]}";
        }
    }
}
