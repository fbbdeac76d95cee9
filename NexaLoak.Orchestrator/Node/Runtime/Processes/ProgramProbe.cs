using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Detects a program that runs but does not answer.</summary>
/// <param name="probe">See <see cref="ISupervisedProgram.Probe"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class ProgramProbe(Func<CancellationToken, Task> probe, TimeProvider time)
{
    // A program that neither answers nor wants the CPU is hung, so it need not get the whole time. It may still run its timers.
    private const int IdleSamples = 3;
    private const double IdleShare = 0.02;

    /// <summary>A program that only lacks CPU answers long before, and a restart would break its connections.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Sample = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the program is hung, with the time for which it has not answered.</summary>
    public async Task<TimeSpan> WaitForHangAsync(Func<CpuTime> readCpuTime, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            using var round = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            (Task<bool> answers, Task<TimeSpan> idle) = (AnswersAsync(round.Token), WaitForIdleAsync(readCpuTime, round.Token));
            await Task.WhenAny(answers, idle);
            await round.CancelAsync();
            await Task.WhenAll(answers, (Task)idle).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (answers.IsCanceled || !await answers)
            {
                return answers.IsCanceled ? await idle : AnswerTimeout;
            }
        }
    }

    /// <summary>Whether the program answers within <see cref="AnswerTimeout"/>.</summary>
    public async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            while (!await TryProbeAsync(either.Token))
            {
                await Task.Delay(RetryDelay, time, either.Token);
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task<TimeSpan> WaitForIdleAsync(Func<CpuTime> readCpuTime, CancellationToken cancellationToken)
    {
        CpuTime before = readCpuTime();
        int samples = 0;
        for (int idle = 0; idle < IdleSamples; samples++)
        {
            await Task.Delay(Sample, time, cancellationToken);
            CpuTime after = readCpuTime();

            // The sums shrink when a thread ends.
            double wanted = (after.Running - before.Running + (after.Waiting - before.Waiting)) / Sample;
            (idle, before) = (after != default && wanted is >= 0 and < IdleShare ? idle + 1 : 0, after);
        }

        return samples * Sample;
    }

    private async Task<bool> TryProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await probe(cancellationToken);
            return true;
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            // The program does not listen yet, or a burst has filled its queue.
            return false;
        }
    }
}
