using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace JobQueue;

/// <summary>The replicated queue: every node carries out the same orders in the same sequence, at the same time by the log's clock.</summary>
internal sealed class Jobs(LogClock clock) : ISnapshotStateMachine, IStateChecksum
{
    // Immutable: readers need no lock, and a snapshot is a reference to it.
    private volatile Queue _queue = new(0, ImmutableSortedDictionary<long, Job>.Empty);

    public IEnumerable<Job> All => _queue.Jobs.Values;

    public static byte[] Write(Order order) => JsonSerializer.SerializeToUtf8Bytes(order);

    public static Job? Read(ReadOnlyMemory<byte> reply) => JsonSerializer.Deserialize<Job?>(reply.Span);

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        (_queue, Job? answer) = JsonSerializer.Deserialize<Order>(entry.Payload.Span)!.CarryOut(_queue, clock.GetUtcNow());
        return JsonSerializer.SerializeToUtf8Bytes(answer);
    }

    public IStateMachineSnapshot Capture()
    {
        Queue queue = _queue;
        return StateMachineSnapshot.WrittenBy(content => JsonSerializer.Serialize(content, queue));
    }

    public void Restore(Stream content) => _queue = JsonSerializer.Deserialize<Queue>(content)!;

    // The queue is small and sorted, so equal queues serialize alike.
    public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(_queue))));
}
