using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

/// <summary>With one URL for all nodes, only a new connection reaches another node.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SharedUrlTests
{
    /// <summary>More than a call could try one by one before it gives up.</summary>
    private const int Connections = 40;

    [Test]
    public async Task A_client_leaves_all_connections_to_a_failed_node([Values] bool isSilent, [Values] bool areOwn)
    {
        await using var applications = new Applications(1, static raft => raft.UseSessions<JournalMachine>());
        WebApplication app = applications.AddWeb();
        Func<HttpContext, RequestDelegate, Task> handle = static (context, next) => next(context);
        app.Use((context, next) => handle(context, next));
        app.MapRaftCommands("/commands");
        await applications.StartAsync();
        var url = new Uri($"{app.Urls.Single()}/commands");
        using var http = new HttpClient();
        await using RaftClient client = RaftClient.Connect(http, [url]);
        await ProposeAsync();
        var pooled = new ConcurrentDictionary<string, bool>();
        handle = async (context, next) =>
        {
            pooled[context.Connection.Id] = true;
            await Eventually.Holds(() => pooled.Count >= Connections, "the pool is full");
            await next(context);
        };
        await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => areOwn ? ProposeAsync() : http.GetAsync(url)));

        handle = (context, next) =>
            !pooled.ContainsKey(context.Connection.Id) ? next(context)
            : isSilent ? Task.Delay(Timeout.Infinite, context.RequestAborted)
            : Results.StatusCode(StatusCodes.Status503ServiceUnavailable).ExecuteAsync(context);
        await ProposeAsync();

        Assert.That(app.Services.GetRequiredService<JournalMachine>().Commands, Has.Length.EqualTo(areOwn ? Connections + 2 : 2));

        Task ProposeAsync() => client.ProposeAsync(NodeCluster.Command("a")).AsTask();
    }

    [Test]
    public async Task A_node_that_is_not_ready_closes_the_connection([Values("commands", "read")] string path, [Values] bool isHttp2)
    {
        await using var applications = new Applications(1, static raft => raft.UseSessions<JournalMachine>());
        WebApplication app = applications.AddWeb(builder =>
            builder.WebHost.ConfigureKestrel(kestrel =>
                kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = isHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1)
            )
        );
        var closed = new TaskCompletionSource();
        app.Use(
            (context, next) =>
            {
                context.Features.Get<IConnectionLifetimeFeature>()!.ConnectionClosed.Register(closed.SetResult);
                return next(context);
            }
        );
        app.UseLeaderRedirect();
        app.MapRaftCommands("/commands");
        app.MapPost("/read", static (IRaft raft) => raft.ReadBarrierAsync(ReadConsistency.Linearizable));
        await applications.StartAsync();
        await app.Services.GetRequiredService<RaftNode>().StopAsync();
        using var http = new HttpClient(new SocketsHttpHandler { PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan })
        {
            DefaultRequestVersion = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var content = new ByteArrayContent(SessionClient.EncodeOpen())
        {
            Headers = { ContentType = new("application/octet-stream") },
        };
        using HttpResponseMessage response = await http.PostAsync(new Uri($"{app.Urls.Single()}/{path}"), content);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        await Eventually.Holds(() => closed.Task.IsCompleted, "the node closes the connection");
    }
}
