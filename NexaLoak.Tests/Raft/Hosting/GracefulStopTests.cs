using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Tests.Node;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Node.Leading;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

[Parallelizable(ParallelScope.All)]
internal sealed class GracefulStopTests
{
    [Test]
    public async Task An_accepted_request_can_write_and_read_while_the_server_drains([Values] bool leads)
    {
        var request = new Step();
        var draining = new Step();
        await using var applications = new Applications(2);
        IHost? other = leads ? null : applications.AddWorker();
        WebApplication app = applications.AddWeb(builder =>
            builder
                .Services.Configure<HostOptions>(static host => host.ServicesStopConcurrently = true)
                .AddHostedService(services => new Flusher(services.GetRequiredService<IRaft>(), draining))
        );
        other ??= applications.AddWorker();
        app.MapGet("/", async (IRaft raft) =>
        {
            await request.RunAsync();
            await raft.ForwardAsync(NodeCluster.Command("request"));
            await raft.ReadBarrierAsync(ReadConsistency.Linearizable);
            return "done";
        });
        await applications.StartAsync();
        using var client = new HttpClient();
        Task<string> response = client.GetStringAsync(new Uri(app.Urls.Single()));
        await request.Begun;

        Task stop = app.StopAsync();
        await draining.Begun;
        await Eventually.Holds(() => Applications.NodeOf(other).Status.Role == Role.Leader, "the other node leads");
        request.Finish();
        draining.Finish();

        Assert.That(await response, Is.EqualTo("done"));
        await stop;
        Assert.That(other.Services.GetRequiredService<JournalMachine>().Commands, Is.EquivalentTo(["request", "flushed"]));
        Assert.That(Applications.NodeOf(app).Completion.IsCompletedSuccessfully);
    }

    [Test]
    public async Task Readiness_fails_first_and_leader_work_records_its_result_before_leadership_moves()
    {
        var last = new Step();
        await using var applications = new Applications(2);
        WebApplication app = applications.AddWeb(builder => builder.Services.AddSingleton(last).AddLeaderWork<Job>());
        JournalMachine other = applications.AddWorker().Services.GetRequiredService<JournalMachine>();
        app.MapRaftProbes();
        await applications.StartAsync();
        await Eventually.Holds(() => other.Commands.Contains("started"), "the work runs");

        Task stop = app.StopAsync();
        await last.Begun;
        using var client = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using HttpResponseMessage ready = await client.GetAsync(new Uri("readyz", UriKind.Relative));
        using HttpResponseMessage live = await client.GetAsync(new Uri("livez", UriKind.Relative));
        last.Finish();
        await stop;

        Assert.That((ready.StatusCode, live.StatusCode), Is.EqualTo((HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK)));
        Assert.That(await ready.Content.ReadAsStringAsync(), Does.Contain("stopping"));
        Assert.That(app.Services.GetRequiredService<JournalMachine>().Commands, Is.EqualTo(["started", "result"]));
    }

    [Test]
    public async Task Leader_work_that_does_not_end_cannot_keep_the_node_running()
    {
        await using var applications = new Applications(1);
        IHost host = applications.AddWorker(static services =>
            services
                .Configure<HostOptions>(static options => options.ShutdownTimeout = TimeSpan.FromMilliseconds(100))
                .AddSingleton<Step>()
                .AddLeaderWork<Job>()
        );
        await applications.StartAsync();
        await Eventually.Holds(() => host.Services.GetRequiredService<JournalMachine>().Commands.Length > 0, "the work runs");

        await host.StopAsync().WaitAsync(Eventually.Limit);

        Assert.That(Applications.NodeOf(host).Completion.IsCompletedSuccessfully);
        Assert.That(applications.Log.Warnings, Has.One.Contains("Leader work did not end"));
    }

    [Test]
    public void A_node_that_is_elected_while_it_drains_resigns_again()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(1);
        (DurableHost leader, DurableHost draining) = (cluster.Leader, cluster.Follower);
        cluster.Await(draining.Node.ResignAsync());
        cluster.Await(leader.Node.TransferLeadershipAsync(draining.Id).AsTask());
        Assert.That(cluster.Leader, Is.SameAs(draining));

        cluster.Pass(seconds: 4);
        Assert.That(cluster.Leader, Is.Not.SameAs(draining));
    }

    private sealed class Step
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Begun => _begun.Task.WaitAsync(Eventually.Limit);

        public Task RunAsync()
        {
            _begun.SetResult();
            return _finished.Task;
        }

        public void Finish() => _finished.SetResult();
    }

    private sealed class Flusher(IRaft raft, Step step) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            await step.RunAsync();
            await raft.ForwardAsync(NodeCluster.Command("flushed"), cancellationToken);
        }
    }

    private sealed class Job(IRaft raft, Step last) : LeaderWork(raft)
    {
        protected override async Task LeadAsync(ulong term, CancellationToken lost)
        {
            await Raft.ProposeAsync(NodeCluster.Command("started"), CancellationToken.None);
            await Task.Delay(Timeout.Infinite, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await last.RunAsync();
            await Raft.ProposeAsync(NodeCluster.Command("result"), CancellationToken.None);
        }
    }
}
