using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing;

namespace NexaLoak.Tests.Testing;

/// <summary>Durable locks with an expiry and fencing tokens. Every seventh commit fails, and is retried.</summary>
internal sealed class FileLocks(ReplicaContext context, FileLocks.Bug bug) : IDurableStateMachine
{
    private Stored _stored = new(ImmutableSortedDictionary<int, Lease>.Empty, 0, 0, []);
    private long _lastToken;
    private int _commits;

    public enum Bug
    {
        None,
        NoneWithReadAll,
        TokenRebuiltFromLiveLocks,
        LateCapture,
        CleanupOncePerBatch,
        ClockReadBeforeLoop,
        ClockReadAfterReadAll,
        EmptyBatchNotStored,
        RestoreKeepsPosition,
        RestoreKeepsMetadata,
        RetryKeepsCounter,
    }

    private string FilePath => Path.Combine(context.DataDirectory, "locks");

    private long Now => context.LogClock.GetTimestamp();

    public static byte[] NextCommand(Random random) => [(byte)random.Next(2), (byte)random.Next(6)];

    public string Describe() => string.Join(' ', _stored.Locks.Select(held => $"{held.Key}:{held.Value.Token}:{held.Value.End - Now}"));

    public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        _stored = File.Exists(FilePath) ? JsonSerializer.Deserialize<Stored>(File.ReadAllBytes(FilePath))! : _stored;
        long highestLive = _stored.Locks.Values.Select(static lease => lease.Token).DefaultIfEmpty().Max();
        _lastToken = bug == Bug.TokenRebuiltFromLiveLocks ? highestLive : _stored.LastToken;
        return new(new AppliedPosition(_stored.Index, _stored.Metadata));
    }

    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        long tokenBefore = _lastToken;
        while (!TryApply(batch))
        {
            _lastToken = bug == Bug.RetryKeepsCounter ? _lastToken : tokenBefore;
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        File.WriteAllBytes(FilePath, JsonSerializer.SerializeToUtf8Bytes(_stored));
        return ValueTask.CompletedTask;
    }

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        Stored captured = _stored;
        return new(
            StateMachineSnapshot.WrittenBy(content =>
                JsonSerializer.Serialize(content, (bug == Bug.LateCapture ? _stored : captured) with { Index = 0, Metadata = [] })
            )
        );
    }

    public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        _stored = JsonSerializer.Deserialize<Stored>(content)! with
        {
            Index = bug == Bug.RestoreKeepsPosition ? _stored.Index : position.Index,
            Metadata =
                bug == Bug.RestoreKeepsPosition || (bug == Bug.RestoreKeepsMetadata && _stored.Index > 0)
                    ? _stored.Metadata
                    : position.Metadata.ToArray(),
        };
        _lastToken = _stored.LastToken;
        return ValueTask.CompletedTask;
    }

    private bool TryApply(CommandBatch batch)
    {
        ImmutableSortedDictionary<int, Lease>.Builder locks = _stored.Locks.ToBuilder();
        int count = bug is Bug.NoneWithReadAll or Bug.ClockReadAfterReadAll ? ExecuteTogether(batch, locks) : ExecuteInLoop(batch, locks);
        if (bug == Bug.CleanupOncePerBatch && count > 0)
        {
            locks.RemoveRange([.. locks.Where(held => held.Value.Token <= _lastToken - 3).Select(static held => held.Key)]);
        }

        if (++_commits % 7 == 0)
        {
            return false;
        }

        if (count > 0 || bug != Bug.EmptyBatchNotStored)
        {
            _stored = new Stored(locks.ToImmutable(), _lastToken, batch.Position.Index, batch.Position.Metadata.ToArray());
        }

        return true;
    }

    private int ExecuteInLoop(CommandBatch batch, IDictionary<int, Lease> locks)
    {
        (long start, int count) = (Now, 0);
        foreach (Entry command in batch)
        {
            batch.Reply(Execute(command, locks, bug == Bug.ClockReadBeforeLoop ? start : Now));
            count++;
        }

        return count;
    }

    private int ExecuteTogether(CommandBatch batch, IDictionary<int, Lease> locks)
    {
        IReadOnlyList<Entry> commands = bug == Bug.ClockReadAfterReadAll ? batch.ReadAll().ToList() : batch.ReadAll();
        List<byte[]> replies = [.. commands.Select(command => Execute(command, locks, Now))];
        for (int position = 0; position < replies.Count; position++)
        {
            batch.Reply(position, replies[position]);
        }

        return replies.Count;
    }

    private byte[] Execute(Entry command, IDictionary<int, Lease> locks, long now)
    {
        int name = command.Payload.Span[1];
        if (command.Payload.Span[0] == 0)
        {
            return Encoding.UTF8.GetBytes(locks.Remove(name) ? "released" : "free");
        }

        if (locks.TryGetValue(name, out Lease? held) && held.End > now)
        {
            return "busy"u8.ToArray();
        }

        locks[name] = new Lease(++_lastToken, now + 500);
        return Encoding.UTF8.GetBytes($"token {_lastToken}");
    }

    private sealed record Lease(long Token, long End);

    private sealed record Stored(ImmutableSortedDictionary<int, Lease> Locks, long LastToken, ulong Index, byte[] Metadata);
}
