using System.Buffers.Binary;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// Counts its commands, reports each to the ledger, and replies. It ignores empty commands, and checks that the
/// node calls it as the interfaces promise.
/// </summary>
internal abstract class LedgerMachine(MachineSite site) : IStateMachineWrapper, IVersionedStateMachine, IDisposable
{
    private const string Lifetime = "N12 state machine calls";
    private const string Versions = "N21 versions";

    private bool _isInCall;
    private int _activeVersion = 1;

    /// <summary>Version 2 has another checksum, and commands with an extra byte.</summary>
    public int Version { get; } = site.Host.Version;

    public CommandLedger Ledger => site.Ledger;

    public LedgerState State { get; protected set; }

    public bool IsDisposed { get; private set; }

    /// <summary>Since when every look has found its replica healthy.</summary>
    public long? HealthySince { get; set; }

    /// <summary>What the log's clock shows, in milliseconds; 0 without sessions.</summary>
    public long LogTime => site.LogClock?.GetTimestamp() ?? 0;

    /// <summary>Where the node looks for a checksum.</summary>
    public object Inner => site.HasChecksum ? new LedgerChecksum(this) : site;

    protected MachineSite Site => site;

    public static byte[] Encode(ulong number)
    {
        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        return bytes;
    }

    public static ulong Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64LittleEndian(bytes);

    /// <summary>The command itself. Every eighth has no reply, so that one from an earlier attempt would show.</summary>
    public static ReadOnlyMemory<byte> ReplyTo(ReadOnlyMemory<byte> command) =>
        command.IsEmpty || Decode(command.Span) % 8 == 0 ? default : command[..sizeof(ulong)];

    public byte[] CreateCommand(ulong number) => Version == 2 && number % 5 == 0 ? [.. Encode(number), 2] : Encode(number);

    public int GetRequiredVersion(ReadOnlySpan<byte> command) => command.Length > sizeof(ulong) ? 2 : 1;

    public void UseVersion(int version)
    {
        BeginCall();
        if (version <= _activeVersion || version > Version)
        {
            site.Violate(Versions, $"version {version} follows version {_activeVersion}");
        }

        _activeVersion = version;
        EndCall();
    }

    public virtual ValueTask<ulong> ComputeChecksumAsync()
    {
        BeginCall();
        EndCall();
        ulong damage = site.Host.DamagedGroup == Ledger.Group ? 1u : 0;
        return ValueTask.FromResult(Hash.Chain((ulong)(State.Count + Version), (ulong)State.LogTime) ^ damage);
    }

    public void Dispose()
    {
        if (_isInCall || IsDisposed)
        {
            site.Violate(Lifetime, "the state machine is disposed during a call, or twice");
        }

        IsDisposed = true;
    }

    protected void BeginCall()
    {
        if (_isInCall || IsDisposed)
        {
            site.Violate(Lifetime, "the state machine is called during another call, or after its disposal");
        }

        _isInCall = true;
    }

    protected void EndCall() => _isInCall = false;

    protected void Record(in Entry command, long logTime)
    {
        if (site.Host.IsWitness)
        {
            site.Violate("N13 witnesses", "a witness applies a command");
        }

        if (GetRequiredVersion(command.Payload.Span) == 2)
        {
            site.World.Count(NodeOccurrence.NewCommandApplied);
            if (_activeVersion < 2)
            {
                site.Violate(Versions, "a command is applied before its version is active");
            }
        }

        if (!command.Payload.IsEmpty && !site.HasEnded)
        {
            Ledger.OnApplied(State.Count, Decode(command.Payload.Span), command.Term, logTime);
            State = new LedgerState(State.Count + 1, logTime, command.Index);
        }
    }

    /// <summary>Takes a stored or restored state. Readers must then find the log's clock set, before any further command.</summary>
    protected void Replace(LedgerState state)
    {
        State = state;
        site.World.In(
            0,
            () =>
            {
                if (LogTime < state.LogTime)
                {
                    site.Violate("N5 log clock", "after opening or restoring, the clock is behind the last command");
                }
            }
        );
    }

    protected IStateMachineSnapshot CaptureState()
    {
        LedgerState state = State;
        return StateMachineSnapshot.WrittenBy(content =>
        {
            if (IsDisposed)
            {
                site.Violate(Lifetime, "a snapshot is written after the state machine's disposal");
            }

            state.Write(content);
        });
    }
}
