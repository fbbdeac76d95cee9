using NexaLoak.Benchmarks.Blocks;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Tests.Simulation.Fleet;
using Outcome = NexaLoak.Benchmarks.Blocks.GlobalpingEmulator.Outcome;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>Connects the nodes' own Globalping client to the emulator. Each of its networks is behind one of the censor's.</summary>
internal sealed class SimulatedGlobalping : IDisposable
{
    /// <summary>How long a test takes that times out. The others take no time.</summary>
    public static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(15);

    private readonly World _world;
    private readonly SystemClock _clock;
    private readonly HttpClient _http;
    private Task _slowest = Task.CompletedTask;

    public SimulatedGlobalping(World world)
    {
        (_world, _clock) = (world, new SystemClock(world));
        Service = new GlobalpingEmulator(_clock, new Random(world.Random.Next()), TestAsync);
        _http = new HttpClient(Service);
        world.Censor.RealReader = time => new GlobalpingReader(_http, new PollClock(this, time));
    }

    public GlobalpingEmulator Service { get; }

    public bool IsMeasuring => !_slowest.IsCompleted;

    public bool HasProbesIn(int network) => Service.Probes.Exists(probe => NetworkOf(probe) == network);

    public void Step() => _clock.FireTimers();

    public void Dispose() => _http.Dispose();

    private int NetworkOf(GlobalpingEmulator.Host probe) => probe.Asn % _world.Censor.Observers.Count;

    private async Task<Outcome> TestAsync(GlobalpingEmulator.Host probe, ReachTarget target)
    {
        InsideObserver network = _world.Censor.Observers[NetworkOf(probe)];
        Outcome outcome = network.Answer(target) switch
        {
            ReachClass.Ok => Outcome.Reached,
            ReachClass.Unknown => Outcome.ProbeFailed,
            ReachClass.Frozen => Outcome.Stalled,
            _ => target.Page.Length > 0 && network.Answer(target with { Page = "" }) == ReachClass.Ok ? Outcome.Reset : Outcome.Dropped,
        };
        if (outcome is Outcome.Dropped or Outcome.Stalled)
        {
            await (_slowest = Task.Delay(TestTimeout, _clock));
        }

        return outcome;
    }

    /// <summary>Skips the pause before a poll if the result is ready, which would otherwise cost a step.</summary>
    private sealed class PollClock(SimulatedGlobalping owner, TimeProvider node) : TimeProvider
    {
        public override long TimestampFrequency => node.TimestampFrequency;

        public override long GetTimestamp() => node.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (!owner.IsMeasuring)
            {
                callback(state);
                dueTime = Timeout.InfiniteTimeSpan;
            }

            return node.CreateTimer(callback, state, dueTime, period);
        }
    }
}
