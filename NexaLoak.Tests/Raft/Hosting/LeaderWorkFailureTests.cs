using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Node.Leading;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

internal sealed class LeaderWorkFailureTests
{
    // A dependency is down, one times out, another Raft group has stopped, and the cluster keeps refusing the work's command.
    private static Exception[] Failures =>
        [
            new HttpRequestException("down"),
            new TaskCanceledException(),
            new RaftStoppedException(null),
            new ProposalDroppedException(ProposalStatus.TooLarge),
            new ProposalDroppedException(ProposalStatus.UnsupportedVersion),
        ];

    [TestCaseSource(nameof(Failures))]
    public async Task A_failure_is_logged_reported_and_retried_with_backoff(Exception failure)
    {
        var script = new Script { Failure = failure };
        await using var applications = new Applications(1);
        IHost host = applications.AddWorker(services => services.AddSingleton(script).AddLeaderWork<Job>().AddHealthChecks().AddRaft());
        await applications.StartAsync();
        IRaft raft = Applications.NodeOf(host);

        await script.AdvanceUntilAsync(() => applications.Log.Failures.Count() >= 7, "the work has failed seven times");
        int[] delays = [1, 2, 4, 8, 16, 30, 30];
        Assert.That(applications.Log.Failures.Take(7), Is.EqualTo(delays.Select(Logged)));
        HealthReportEntry health = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["raft"];
        Assert.That((health.Status, raft.Status.IsReady), Is.EqualTo((HealthStatus.Degraded, true)));
        Assert.That(health.Description, Does.Contain("Job").And.Contain(failure.Message));

        script.Failure = null;
        await script.AdvanceUntilAsync(() => IsHealthy(raft), "the work has recovered");
        script.Running.SetException(failure);
        await Eventually.Holds(() => applications.Log.Failures.Last() == Logged(1), "the backoff starts over");

        static string Logged(int seconds) => $"Leader work Job failed; retrying in {seconds} s if this node still leads";
    }

    [Test]
    public async Task The_report_ends_with_the_leadership_and_a_failing_callback_does_not_end_the_work()
    {
        await using var cluster = new NodeCluster(2, configure: NodeCluster.Steady);
        RaftNode leader = await cluster.SettledLeaderAsync();
        var script = new Script { Failure = new IOException("down") };
        Task running = new Job(leader, script).RunAsync(CancellationToken.None);
        await Eventually.Holds(IsReported, "the failure is reported");

        await leader.TransferLeadershipAsync();
        await Eventually.Holds(() => IsHealthy(leader), "the former leader is healthy");
        await (await cluster.SettledLeaderAsync()).TransferLeadershipAsync();
        await Eventually.Holds(IsReported, "the work runs again");

        await cluster.StopAsync(leader.Id);
        await script.AdvanceUntilAsync(() => running.IsCompleted, "the work ends with its node");
        await running;

        bool IsReported() => RaftHealth.Evaluate(leader.Status).Reason.Contains("Job", StringComparison.Ordinal);
    }

    [Test]
    public async Task Work_that_outlives_its_leadership_is_reported_until_it_ends()
    {
        await using var cluster = new NodeCluster(2, configure: NodeCluster.Steady);
        RaftNode leader = await cluster.SettledLeaderAsync();
        var script = new Script { IgnoresLoss = true };
        Task running = new Job(leader, script).RunAsync(CancellationToken.None);
        await script.Started.Task.WaitAsync(Eventually.Limit);
        script.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(leader.Status.LeaderWorkFailure, Is.Null);

        await leader.TransferLeadershipAsync();
        await script.AdvanceUntilAsync(
            () => RaftHealth.Evaluate(leader.Status).Reason.Contains("Job still runs", StringComparison.Ordinal),
            "the work is reported"
        );
        script.Running.SetResult();
        await Eventually.Holds(() => IsHealthy(leader), "the report ends");

        await cluster.StopAsync(leader.Id);
        await script.AdvanceUntilAsync(() => running.IsCompleted, "the work ends with its node");
        await running;
    }

    /// <summary>The exit code belongs to the whole test process.</summary>
    [Test]
    [NonParallelizable]
    public async Task A_fatal_failure_stops_the_host_with_exit_code_1()
    {
        await using var applications = new Applications(1);
        IHost host = applications.AddWorker(static services =>
            services
                .Configure<HostOptions>(static host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore)
                .AddSingleton(new Script { Failure = new NotSupportedException() })
                .AddLeaderWork<Job>()
        );
        Environment.ExitCode = 0;
        await host.StartAsync();
        await host.WaitForShutdownAsync().WaitAsync(Eventually.Limit);
        (int code, Environment.ExitCode) = (Environment.ExitCode, 0);

        Assert.That(code, Is.EqualTo(1));
        Assert.That(applications.Log.Failures, Has.One.EqualTo("Leader work Job failed; stopping the application"));
    }

    private static bool IsHealthy(IRaft raft) => RaftHealth.Evaluate(raft.Status).State == RaftHealthState.Healthy;

    private sealed class Script
    {
        public ManualTimeProvider Time { get; } = new();

        public TaskCompletionSource Running { get; } = new();

        public TaskCompletionSource Started { get; } = new();

        public Exception? Failure { get; set; }

        public bool IgnoresLoss { get; init; }

        public Task AdvanceUntilAsync(Func<bool> condition, string what) =>
            Eventually.Holds(
                () =>
                {
                    Time.Advance(TimeSpan.FromSeconds(30));
                    return condition();
                },
                what
            );
    }

    private sealed class Job(IRaft raft, Script script) : LeaderWork(raft, script.Time)
    {
        protected override Task LeadAsync(ulong term, CancellationToken lost)
        {
            script.Started.TrySetResult();
            return script.Failure is { } failure ? throw failure : script.Running.Task.WaitAsync(script.IgnoresLoss ? default : lost);
        }

        protected override bool IsFatal(Exception exception) => exception is NotSupportedException;

        protected override void OnLost(ulong term) => throw new IOException("The lock cannot be released.");
    }
}
