using System.Buffers.Binary;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.StateMachine;
using Raft.Testing.Checks;
using Raft.Testing.Replicas;

namespace Raft.Testing.Cluster;

/// <summary>The instance in one process of a node. Compares it with the ledger after every call.</summary>
internal sealed class ObservedReplica(NodeId id, Replica replica, ReplicaLedger ledger, Action<string> log)
    : IVersionedStateMachine,
        IDisposable
{
    private string _origin = "";
    private bool _hasEnded;
    private ulong _applied;

    public Replica Replica => replica;

    /// <summary>The number of commands that the state includes.</summary>
    public int Position { get; private set; }

    /// <summary>The log index up to which the state must survive a restart.</summary>
    public ulong Flushed { get; private set; }

    /// <summary>A simulated cluster calls the version that it starts with 1, and the next one 2.</summary>
    public int Version => replica.Version > replica.InitialVersion ? 2 : 1;

    public int GetRequiredVersion(ReadOnlySpan<byte> command) =>
        _hasEnded ? int.MaxValue
        : replica.GetRequiredVersion(command.ToArray()) is var required && required <= replica.InitialVersion ? 1
        : required <= replica.Version ? 2
        : int.MaxValue;

    public void UseVersion(int version) =>
        Call(() =>
        {
            replica.UseVersion(replica.Version);
            return true;
        });

    /// <summary>Checks the state that the instance has opened.</summary>
    /// <param name="flushed">The log index up to which an earlier instance flushed the same directory.</param>
    public void Start(ulong flushed)
    {
        ulong index = replica.Stored.Index;
        (Position, _applied, Flushed) = (ledger.PositionOf(index), index, flushed);
        _origin = index == 0 ? "" : $"\n  node {id} resumed from its files at log index {index}";
        if (index < flushed)
        {
            string message = $"Node {id} resumed at log index {index}, but it had flushed index {flushed}. Store the position on disk.";
            throw new DefectException(new Defect(SimulationFailureKind.IncorrectResume, message));
        }

        if (index > 0 && Difference(null) is { } evidence)
        {
            string message = $"The stored state does not belong to the stored position. Write both atomically, with every field.{evidence}";
            throw new DefectException(new Defect(SimulationFailureKind.IncorrectResume, message));
        }

        Verify();
    }

    public byte[] Apply(Entry entry) => Call(() => Compare(replica.Apply([ledger.Record(Position, entry, replica.ActiveVersion)]))[0]);

    /// <summary>Passes the node's own batch on, so that the node gets this replica's replies.</summary>
    public void Apply(CommandBatch batch) =>
        Call(() =>
        {
            IEnumerable<Entry> commands = batch.Entries.ToArray().Where(static entry => entry.Type == EntryType.Command);
            byte[][] replies = replica.Apply(
                batch,
                [.. commands.Select((entry, i) => ledger.Record(Position + i, entry, replica.ActiveVersion))]
            );
            _applied = batch.Entries[^1].Index;
            return Compare(replies);
        });

    /// <summary>Runs the query, which must show the state at <see cref="Position"/>, and the rules, which may see more of it.</summary>
    public void Verify()
    {
        Require(Difference(null));
        ledger.RequireRules(replica, Position, $"\n  on node {id}{_origin}");
    }

    /// <summary>The content begins with the position.</summary>
    public IStateMachineSnapshot Capture()
    {
        (IStateMachineSnapshot captured, int position) = (Call(replica.Capture), Position);
        return StateMachineSnapshot.WrittenBy(content =>
        {
            Span<byte> header = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(header, position);
            content.Write(header);
            content.Write(Call(() => replica.Write(captured)));
        });
    }

    public void Flush() =>
        Call(() =>
        {
            replica.Flush();
            return Flushed = _applied;
        });

    /// <param name="content">What <see cref="Capture"/> wrote.</param>
    /// <param name="last">The snapshot's last entry, if the node supplies it.</param>
    public void Restore(Stream content, LogId? last = null)
    {
        using var copy = new MemoryStream();
        content.CopyTo(copy);
        byte[] bytes = copy.ToArray();
        Call(() =>
        {
            Position = BinaryPrimitives.ReadInt32LittleEndian(bytes);
            LogId snapshot = last ?? LoggedCommand.IdAt(ledger.Commands, Position);
            (_applied, Flushed) = (snapshot.Index, 0);
            log($"node {id} restores the snapshot at log index {snapshot.Index}");
            _origin = $"\n  node {id} restored a snapshot at log index {snapshot.Index}";
            ledger.OnRestored(Position);
            replica.Restore(bytes[sizeof(int)..], snapshot);
            Verify();
            return true;
        });
    }

    /// <summary>Runs a call of the node. A node that has crashed still winds down, and must not reach the disposed instance.</summary>
    private T Call<T>(Func<T> call)
    {
        if (_hasEnded || ledger.Defect is not null)
        {
            throw new IOException("The process has ended.");
        }

        try
        {
            return call();
        }
        catch (DefectException error)
        {
            ledger.Fail(error.Defect);
            throw;
        }
    }

    public void Dispose()
    {
        _hasEnded = true;
        replica.Dispose();
    }

    private byte[][] Compare(byte[][] replies)
    {
        foreach (byte[] reply in replies)
        {
            Position++;
            Require(Difference(ledger.Expected(Position) with { Reply = ledger.Machine.Unwrap(reply) }));
        }

        Verify();
        return replies;
    }

    /// <param name="seen"><c>null</c> to run the query.</param>
    private string? Difference(Observation? seen) =>
        ledger.Expected(Position).Difference("without faults", seen ?? replica.Observe(), $"on node {id}") is { } difference
            ? Subject.Describe(ledger.Commands, Position) + difference + _origin
            : null;

    private static void Require(string? difference)
    {
        if (difference is not null)
        {
            string message =
                "Replicas disagree after the same commands. Look for timing, threads, batch boundaries, "
                + "or a Capture that changes the state.";
            throw new DefectException(new Defect(SimulationFailureKind.DivergedReplicas, message + difference));
        }
    }
}
