using System.Buffers.Binary;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Counts its commands, reports each to the ledger, and replies with the command itself.</summary>
internal sealed class LedgerMachine(CommandLedger ledger, LogClock clock) : ISnapshotStateMachine
{
    public int Count { get; private set; }

    public static byte[] Encode(ulong number)
    {
        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        return bytes;
    }

    public static ulong Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64LittleEndian(bytes);

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        ledger.OnApplied(Count++, Decode(entry.Payload.Span), entry.Term, clock.GetUtcNow());
        return entry.Payload;
    }

    public IStateMachineSnapshot Capture()
    {
        byte[] state = Encode((ulong)Count);
        return StateMachineSnapshot.WrittenBy(content => content.Write(state));
    }

    public void Restore(Stream content)
    {
        Span<byte> state = stackalloc byte[sizeof(ulong)];
        content.ReadExactly(state);
        Count = (int)Decode(state);
    }
}
