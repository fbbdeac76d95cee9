using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Whether a late engine counts as overloaded.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class EngineLoadTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly ListedConnections _engine = new();
    private readonly EngineLoad _load;

    public EngineLoadTests()
    {
        var sessions = new OpenSessions(_time, NullLogger<OpenSessions>.Instance);
        sessions.Follow(_engine);
        _load = new EngineLoad(sessions, _time, NullLogger<EngineLoad>.Instance);
    }

    [Test]
    public async Task An_engine_that_serves_at_a_quota_or_on_all_cores_is_overloaded_for_a_while([Values] bool hasQuota)
    {
        Assert.That(await MeasureAsync(running: hasQuota ? 0.1 : Environment.ProcessorCount, waiting: hasQuota ? 0.9 : 0), Is.True);

        _time.Advance(EngineLoad.Memory);

        Assert.That(_load.IsOverloaded, Is.False);
    }

    [Test]
    public async Task An_engine_with_CPU_to_spare_is_not() => Assert.That(await MeasureAsync(running: 0.3, waiting: 0.1), Is.False);

    [TestCase(0.2, true)]
    [TestCase(0, false)]
    public async Task Time_that_the_hypervisor_withholds_counts_for_an_engine_that_runs(double running, bool expected) =>
        Assert.That(await MeasureAsync(running, waiting: 0, stolen: 0.7), Is.EqualTo(expected));

    [Test]
    public async Task A_hang_ends_the_overload_at_once()
    {
        await MeasureAsync(running: 0.1, waiting: 0.9);

        Assert.That(await MeasureAsync(running: 0.1, waiting: 0.1), Is.True);
        Assert.That(await MeasureAsync(running: 0.001, waiting: 0), Is.False);
    }

    [Test]
    public async Task An_engine_that_spins_counts_only_while_it_completes_work()
    {
        _engine.SinceLastRequest = EngineLoad.Memory;
        Assert.That(await MeasureAsync(running: 1, waiting: 1), Is.False);

        _load.OnUserUpdated();

        Assert.That(await MeasureAsync(running: 1, waiting: 1), Is.True);
    }

    [Test]
    public async Task While_the_data_plane_is_late_its_last_answer_counts([Values] bool served)
    {
        _engine.SinceLastRequest = served ? TimeSpan.Zero : EngineLoad.Memory;
        await MeasureAsync(running: 0.1, waiting: 0.9);

        _engine.IsLate = true;

        Assert.That(await MeasureAsync(running: 0.1, waiting: 0.9), Is.EqualTo(served));
    }

    private Task<bool> MeasureAsync(double running, double waiting, double stolen = 0)
    {
        _engine.Cpu = default;
        Task<bool> measured = _load.MeasureAsync(CancellationToken.None);
        _engine.Cpu = new(running * EngineLoad.Sample, waiting * EngineLoad.Sample, stolen * EngineLoad.Sample);
        _time.Advance(EngineLoad.Sample);
        return measured;
    }
}
