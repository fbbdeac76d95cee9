using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Testing;

/// <summary>A durable sum. It writes its file only when it is flushed, so a crash loses the later batches.</summary>
internal sealed class FileCounter(string directory, FileCounter.Bug bug) : IDurableStateMachine
{
    private Stored _state = new(0, 0, []);

    public enum Bug
    {
        None,
        SumNotStored,
        FlushDoesNothing,
        CountsBatches,
    }

    public long Sum => _state.Sum;

    private string FilePath => Path.Combine(directory, "state");

    public async ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(FilePath))
        {
            _state = JsonSerializer.Deserialize<Stored>(await File.ReadAllBytesAsync(FilePath, cancellationToken))!;
        }

        return new AppliedPosition(_state.Index, _state.Metadata);
    }

    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        long sum = Sum;
        foreach (Entry command in batch)
        {
            sum += command.Payload.Span[0];
            batch.Reply(BitConverter.GetBytes(sum));
        }

        _state = new Stored(bug == Bug.CountsBatches ? sum + 1 : sum, batch.Position.Index, batch.Position.Metadata.ToArray());
        return ValueTask.CompletedTask;
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (bug != Bug.FlushDoesNothing)
        {
            Stored state = bug == Bug.SumNotStored ? _state with { Sum = 0 } : _state;
            await File.WriteAllBytesAsync(FilePath, JsonSerializer.SerializeToUtf8Bytes(state), cancellationToken);
        }
    }

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        long sum = Sum;
        return new(StateMachineSnapshot.WrittenBy(content => JsonSerializer.Serialize(content, sum)));
    }

    public async ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        long sum = await JsonSerializer.DeserializeAsync<long>(content, cancellationToken: cancellationToken);
        _state = new Stored(sum, position.Index, position.Metadata.ToArray());
    }

    private sealed record Stored(long Sum, ulong Index, byte[] Metadata);
}
