using System.Collections.Immutable;
using System.Text;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>Appends each command as a line, and replies with the number of lines.</summary>
/// <param name="disk">Outlives the state machine.</param>
/// <param name="step">Awaited in the middle of each call. It may take time or throw.</param>
internal sealed class DiskMachine(MachineDisk disk, Func<DiskMachine.Step, CancellationToken, Task> step) : IDurableStateMachine
{
    internal enum Step
    {
        Open,
        Apply,
        Flush,
        Capture,
        Restore,
    }

    /// <summary>The commands of each batch that was stored.</summary>
    public List<string[]> Batches { get; } = [];

    public List<Step> Steps { get; } = [];

    /// <summary>Breaks the contract: reads only the first command of a batch.</summary>
    public bool StopsEarly { get; set; }

    public async ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        await StepAsync(Step.Open, cancellationToken);
        return disk.Current.Position;
    }

    public async ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        ImmutableList<string> before = disk.Current.Lines;
        ImmutableList<string> lines = before;
        foreach (Entry command in batch)
        {
            lines = lines.Add(Encoding.UTF8.GetString(command.Payload.Span));
            batch.Reply(BitConverter.GetBytes(lines.Count));
            if (StopsEarly)
            {
                return;
            }
        }

        await StepAsync(Step.Apply, cancellationToken);
        disk.Write(new(lines, batch.Position));
        Batches.Add([.. lines.GetRange(before.Count, lines.Count - before.Count)]);
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        await StepAsync(Step.Flush, cancellationToken);
        disk.Flush();
    }

    public async ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        await StepAsync(Step.Capture, cancellationToken);
        ImmutableList<string> lines = disk.Current.Lines;
        return StateMachineSnapshot.WrittenBy(content => content.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines))));
    }

    /// <summary>Not atomic, as the contract allows: a crash in the middle leaves no position.</summary>
    public async ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(content);
        string[] lines = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        disk.Write(MachineDisk.Image.Empty);
        await StepAsync(Step.Restore, cancellationToken);
        disk.Write(new([.. lines], position));
    }

    private Task StepAsync(Step kind, CancellationToken cancellationToken)
    {
        Steps.Add(kind);
        return step(kind, cancellationToken);
    }
}
