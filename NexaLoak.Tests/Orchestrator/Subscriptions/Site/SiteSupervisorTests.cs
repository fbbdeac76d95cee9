using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>The site's process in the data plane.</summary>
[Parallelizable]
[Slow]
internal sealed class SiteSupervisorTests
{
    [Test]
    public async Task It_outlives_the_node_is_adopted_and_restarted_and_ends_with_the_last_config_that_uses_it()
    {
        using var files = new SiteFiles();
        using var launcher = new ChildLauncher();
        await using var plane = new LocalDataPlane();
        var host = new FakeHost(files.Server.Folder);
        await host.ConfigureAsync(files.Merge("""{ "html": "home" }""").ToJsonString(), default);
        using (SiteSupervisor first = Node())
        {
            await first.StartAsync(default);
            await first.PrepareAsync(default);
            await first.StopAsync(default);
        }

        using HttpClient visitor = files.Visitor();
        Assert.That(await visitor.GetStringAsync("/"), Is.EqualTo("home"), "without a node");

        int pid = await PidAsync();
        using SiteSupervisor second = Node();
        Task prepared = second.PrepareAsync(default);
        await second.StartAsync(default);
        await prepared;
        Assert.That(await PidAsync(), Is.EqualTo(pid));

        await ProgramRun.SignalAsync(pid, "KILL");
        await Eventually.HoldsAsync(async () => await PidAsync() is > 0 and var next && next != pid, "the site is restarted");

        await host.ConfigureAsync("{}", default);
        await second.PrepareAsync(default);
        Assert.That(await PidAsync(), Is.Zero);
        await second.StopAsync(default);

        SiteSupervisor Node() => new(files.Server, host, launcher, plane.Client, TimeProvider.System, NullLogger<SiteSupervisor>.Instance);

        async Task<int> PidAsync() => (await plane.Client.DescribeAsync(DataPlaneClient.Site)).Pid;
    }

    [Test]
    [Long]
    public async Task It_is_restarted_only_when_it_hangs()
    {
        using var files = new SiteFiles();
        using var launcher = new ChildLauncher();
        await using var plane = new LocalDataPlane();
        var host = new FakeHost(files.Server.Folder);
        await host.ConfigureAsync(files.Merge("""{ "html": "home" }""").ToJsonString(), default);
        var time = new FastProbes();
        using var supervisor = new SiteSupervisor(files.Server, host, launcher, plane.Client, time, NullLogger<SiteSupervisor>.Instance);
        Task prepared = supervisor.PrepareAsync(default);
        await supervisor.StartAsync(default);
        await prepared;
        int pid = await PidAsync();

        await Eventually.Holds(() => time.Probes >= 5, "the site answers probes");
        Assert.That(await PidAsync(), Is.EqualTo(pid));

        await ProgramRun.SignalAsync(pid, "STOP");
        await Eventually.HoldsAsync(
            async () =>
            {
                int current = await PidAsync();
                time.Deadlines.Advance(current == pid ? TimeSpan.FromMinutes(1) : TimeSpan.Zero);
                return current > 0 && current != pid;
            },
            "the site is restarted"
        );
        await supervisor.StopAsync(default);

        async Task<int> PidAsync() => (await plane.Client.DescribeAsync(DataPlaneClient.Site)).Pid;
    }

    /// <summary>Shortens the pause between probes, and lets the test expire their deadlines.</summary>
    private sealed class FastProbes : TimeProvider
    {
        private int _probes;

        public int Probes => Volatile.Read(ref _probes);

        public ManualTimeProvider Deadlines { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != TimeSpan.FromMinutes(1))
            {
                return base.CreateTimer(callback, state, dueTime == TimeSpan.FromSeconds(10) ? dueTime / 100 : dueTime, period);
            }

            Interlocked.Increment(ref _probes);
            return Deadlines.CreateTimer(callback, state, dueTime, period);
        }
    }
}
