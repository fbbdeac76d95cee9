using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>How long a program such as the engine's config test may take.</summary>
[Parallelizable]
public sealed class ProgramTimeoutTests
{
    [TestCase(0.1, "within 30 s. Check the machine's")]
    [TestCase(0.9, "within 120 s. The machine lacks CPU.")]
    public async Task Only_a_program_that_waits_for_CPU_gets_more_time(double waitingShare, string expected)
    {
        var time = new ManualTimeProvider();
        Task<int> wait = WaitAsync(new TaskCompletionSource<int>().Task, waitingShare, time);

        await time.AdvanceUntilAsync(() => wait.IsCompleted, "it times out");

        Assert.That(() => wait, Throws.TypeOf<OperatorException>().With.Message.Contains(expected));
    }

    [Test]
    public async Task A_starved_program_that_ends_late_gives_its_result()
    {
        var time = new ManualTimeProvider();
        var exited = new TaskCompletionSource<int>();
        Task<int> wait = WaitAsync(exited.Task, waitingShare: 0.9, time);

        time.Advance(TimeSpan.FromSeconds(50));
        exited.SetResult(3);

        Assert.That(await wait, Is.EqualTo(3));
    }

    private static Task<int> WaitAsync(Task<int> exited, double waitingShare, TimeProvider time)
    {
        long start = time.GetTimestamp();
        return ProgramTimeout.WaitAsync(
            "xray",
            exited,
            () => new CpuTime { Waiting = time.GetElapsedTime(start) * waitingShare },
            time,
            CancellationToken.None
        );
    }
}
