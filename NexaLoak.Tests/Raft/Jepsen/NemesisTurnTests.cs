using NUnit.Framework;
using Raft.Jepsen.Running;
using Raft.Jepsen.Running.Nemeses;
using Raft.Jepsen.Simulation;

namespace NexaLoak.Tests.Jepsen;

[Parallelizable(ParallelScope.All)]
internal sealed class NemesisTurnTests
{
    [Test]
    public async Task A_fault_that_found_no_target_is_due_until_it_strikes_or_its_late_tries_are_used([Values] bool isPossible)
    {
        var nemesis = new Scripted();
        var service = new ServiceWatch(static () => 0, TimeSpan.FromSeconds(1), TimeProvider.System);
        var context = new NemesisContext(null!, null!, service, IsStorm: true, TimeSpan.Zero, CancellationToken.None);
        using var stop = new CancellationTokenSource();
        Task running = nemesis.RunAsync(context, new RandomStream(1), stop.Token);
        await Eventually.Holds(() => nemesis.Tries > 5, "it has missed several times");
        Assert.That(nemesis.IsDue);

        nemesis.FindsTarget = isPossible;
        nemesis.StopRepeating();
        await Eventually.Holds(() => !nemesis.IsDue, "it has had its turn");
        Assert.That(running.IsCompleted, Is.False, "the end of a nemesis would end the run");

        await stop.CancelAsync();
        await running;
        Assert.That(nemesis.Strikes > 0, Is.EqualTo(isPossible));
    }

    private sealed class Scripted : Nemesis
    {
        public override string Name => "scripted";

        public int Tries { get; private set; }

        public bool FindsTarget { get; set; }

        protected override (long Low, long High) Gap => (1, 2);

        protected override Task<bool> StrikeAsync(NemesisContext context, StrikePlan plan, CancellationToken stop)
        {
            Tries++;
            return Task.FromResult(FindsTarget);
        }
    }
}
