using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Sessions;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

[Parallelizable]
internal sealed class ClusterAffinityTests
{
    [Test]
    public async Task A_client_writes_to_another_cluster_only_if_most_of_its_URLs_lead_there([Values] bool hasDeadUrl)
    {
        await using var first = new Applications(1, static raft => raft.UseSessions<JournalMachine>());
        await using var second = new Applications(1, static raft => raft.UseSessions<JournalMachine>());
        (WebApplication shop, WebApplication staging) = (await StartAsync(first, "shop"), await StartAsync(second, "staging"));
        var names = new Names { Targets = [shop, shop] };
        using var http = new HttpClient(names);
        Uri[] urls = [.. (hasDeadUrl ? "abc" : "ab").Select(static host => new Uri($"http://{host}/"))];
        await using var client = new RaftClient(new SessionSender(http, urls, options: null, new NoSilence()));
        await client.ProposeAsync(NodeCluster.Command("x"));

        names.Targets = [staging, shop];
        await client.ProposeAsync(NodeCluster.Command("y"));
        names.Targets = [shop, staging];
        await client.ProposeAsync(NodeCluster.Command("y"));
        Assert.That((CommandsOf(shop), CommandsOf(staging)), Is.EqualTo((3, 0)));

        names.Targets = [staging, staging];
        if (hasDeadUrl)
        {
            // The client cannot know that the old cluster has not received this command there.
            await Assert.ThatAsync(
                async () => await client.ProposeAsync(NodeCluster.Command("z")),
                Throws.TypeOf<SessionExpiredException>()
            );
        }

        await client.ProposeAsync(NodeCluster.Command("z"));
        Assert.That((CommandsOf(shop), CommandsOf(staging)), Is.EqualTo((3, 1)));
    }

    private static int CommandsOf(WebApplication app) => app.Services.GetRequiredService<JournalMachine>().Commands.Length;

    private static async Task<WebApplication> StartAsync(Applications cluster, string name)
    {
        WebApplication app = cluster.AddWeb(builder => builder.Services.Configure<RaftHostOptions>(options => options.ClusterId = name));
        app.MapRaftCommands("/");
        await cluster.StartAsync();
        return app;
    }

    /// <summary>On a loaded machine, the client would send a duplicate, and could then not repeat the command in a new session.</summary>
    private sealed class NoSilence : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds >= 1 ? dueTime + Eventually.Limit : dueTime, period);
    }

    /// <summary>Resolves the hosts "a" and "b". Others are down.</summary>
    private sealed class Names() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        public required WebApplication[] Targets { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            WebApplication target = Targets.ElementAtOrDefault(request.RequestUri!.Host[0] - 'a') ?? throw new HttpRequestException();
            request.RequestUri = new Uri(target.Urls.Single());
            return base.SendAsync(request, cancellationToken);
        }
    }
}
