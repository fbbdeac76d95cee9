using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Detects a program that runs but does not answer.</summary>
/// <param name="probe">See <see cref="ISupervisedProgram.Probe"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class ProgramProbe(Func<CancellationToken, Task> probe, TimeProvider time)
{
    /// <summary>A program that only lacks CPU answers long before, and a restart would break its connections.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the program has not answered for <see cref="AnswerTimeout"/>.</summary>
    public async Task WaitForHangAsync(CancellationToken cancellationToken)
    {
        do
        {
            await Task.Delay(Interval, time, cancellationToken);
        } while (await AnswersAsync(cancellationToken));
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
