using Raft.Core.Log;
using Raft.Core.Node.Rules;
using Raft.Core.Node.Snapshots;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Testing.Replicas;

/// <summary>
/// One instance of the user's state machine, of any kind, behind blocking calls. Waiting for an asynchronous call takes no virtual time.
/// Every call throws <see cref="DefectException"/> if the user's code fails.
/// </summary>
internal sealed class Replica : IDisposable
{
    private readonly MachineDefinition _definition;
    private readonly ulong _storageId;
    private readonly List<IStateMachineSnapshot> _captures = [];
    private string _origin = "";
    private LogId _last;
    private bool _isDisposed;

    private Replica(MachineDefinition definition, ReplicaContext context, ulong storageId)
    {
        (_definition, _storageId) = (definition, storageId);
        Machine = Guard("The create delegate", () => definition.Create(context) ?? throw ReturnedNull());
        Outermost =
            !definition.UseSessions ? Machine
            : Machine is IAsyncStateMachine machine ? AsyncSessionStateMachine.Over(machine, context.LogClock)
            : SessionStateMachine.Over((IStateMachine)Machine, context.LogClock);
    }

    /// <summary>The user's instance.</summary>
    public object Machine { get; }

    /// <summary>What a node would call: the session layer if there is one, or else <see cref="Machine"/>.</summary>
    public object Outermost { get; }

    /// <summary>The position of the last batch or restore, which a durable state machine must have stored.</summary>
    public AppliedPosition Position => PositionCodec.Encode(_last, _storageId, (Outermost as AsyncSessionStateMachine)?.Gate);

    /// <summary>Whether the last batch gave the state machine a command.</summary>
    public bool HadCommands { get; private set; }

    /// <summary>Whether the state machine read the last batch more than once.</summary>
    public bool WasRetried { get; private set; }

    /// <summary>The number of batches that it read more than once.</summary>
    public int Retries { get; private set; }

    public int Version => (Machine as IVersionedStateMachine)?.Version ?? 1;

    public int ActiveVersion { get; private set; } = 1;

    /// <summary>Whether this is the newer state machine of an update.</summary>
    public bool IsUpdate => _definition.UpdatedFrom > 0;

    public int InitialVersion => IsUpdate ? _definition.UpdatedFrom : Version;

    public bool CanSave => Machine is ISnapshotStateMachine or IAsyncStateMachine;

    /// <summary>The position that a durable state machine found in its files.</summary>
    public AppliedPosition Stored { get; private set; }

    /// <param name="definition">The state machine.</param>
    /// <param name="context">Its environment.</param>
    /// <param name="storageId">The ID of its node's storage, which is part of each position.</param>
    public static Replica Open(MachineDefinition definition, ReplicaContext context, ulong storageId = 0)
    {
        var replica = new Replica(definition, context, storageId);
        try
        {
            if (replica.Outermost is IDurableStateMachine durable)
            {
                replica.Stored = replica.Guard(nameof(durable.OpenAsync), () => Wait(durable.OpenAsync(default)));
            }

            replica.UseVersion(replica.InitialVersion);
            return replica;
        }
        catch (DefectException)
        {
            replica.Dispose();
            throw;
        }
    }

    public void UseVersion(int version)
    {
        if (version != ActiveVersion)
        {
            ActiveVersion = version;
            Guard(nameof(UseVersion), () => (Machine as IVersionedStateMachine)?.UseVersion(version));
        }
    }

    public int GetRequiredVersion(byte[] command) =>
        Guard(nameof(GetRequiredVersion), () => (Machine as IVersionedStateMachine)?.GetRequiredVersion(command) ?? 1);

    /// <summary>Applies commands, in one batch if the state machine is asynchronous.</summary>
    /// <returns>The replies, as a node would get them.</returns>
    public byte[][] Apply(IReadOnlyList<LoggedCommand> commands) =>
        Outermost is IAsyncStateMachine
            ? Apply(new CommandBatch([.. commands.Select(static command => command.ToEntry())], _storageId), commands)
            : [.. commands.Select(Apply)];

    /// <param name="batch">A batch, which may also have entries that are not commands.</param>
    /// <param name="commands">Its commands.</param>
    /// <returns>The replies to the commands, as a node would get them.</returns>
    public byte[][] Apply(CommandBatch batch, IReadOnlyList<LoggedCommand> commands)
    {
        DefectException.Guard(
            nameof(IAsyncStateMachine.ApplyAsync),
            () =>
            {
                Wait(((IAsyncStateMachine)Outermost).ApplyAsync(batch, default));
                batch.Complete();
                return true;
            },
            () => $"\n  on a batch {(commands.Count == 0 ? "without commands" : $"that begins with {commands[0]}")}{_origin}"
        );
        (_last, HadCommands, WasRetried) = (batch.Entries[^1].Id, batch.HasCommands, batch.Attempts > 1);
        Retries += WasRetried ? 1 : 0;
        List<byte[]> replies = [];
        for (int offset = 0; offset < batch.Entries.Length; offset++)
        {
            if (batch.Entries[offset].Type == EntryType.Command)
            {
                RequireUnchanged(commands[replies.Count], batch.Entries[offset]);
                replies.Add(batch.GetReply(offset).ToArray());
            }
        }

        return [.. replies];
    }

    /// <param name="reply">The reply to the last command, if it is to be compared.</param>
    public Observation Observe(byte[]? reply = null) =>
        new(
            reply,
            Guard("The query", () => _definition.Query(Machine)) ?? "(null)",
            Machine is IStateChecksum state
                ? Guard(nameof(state.ComputeChecksumAsync), () => Wait(state.ComputeChecksumAsync(default)))
                : null
        )
        {
            Versions = $"{Version}/{ActiveVersion}/{Machine is IImmutableState}",
        };

    /// <param name="failure">What a typed <c>Apply</c> threw on the last command.</param>
    public Violation? FindViolation(Exception? failure) =>
        Guard("The check of the rules", () => Wait(Violation.FindAsync(Machine, failure, default)));

    public IStateMachineSnapshot Capture()
    {
        IStateMachineSnapshot captured = Guard("Capture", () =>
            (Outermost is IAsyncStateMachine machine ? Wait(machine.CaptureAsync(default)) : ((ISnapshotStateMachine)Outermost).Capture())
            ?? throw ReturnedNull()
        );
        _captures.Add(captured);
        return captured;
    }

    /// <summary>Writes a captured state and releases it.</summary>
    public byte[] Write(IStateMachineSnapshot captured)
    {
        using var content = new MemoryStream();
        using var output = new SnapshotOutput(content, static () => { }, default);
        Guard(nameof(captured.WriteTo), () => captured.WriteTo(output, default));
        Release(captured);
        return content.ToArray();
    }

    public void Restore(byte[] snapshot, LogId last)
    {
        using var content = new MemoryStream(snapshot, writable: false);
        using var input = new SnapshotInput(content);
        _origin = $"\n  on an instance that restored a snapshot at log index {last.Index}";
        _last = last;
        if (Outermost is IAsyncStateMachine machine)
        {
            Guard(nameof(machine.RestoreAsync), () => Wait(machine.RestoreAsync(input, PositionCodec.Encode(last, _storageId), default)));
        }
        else
        {
            Guard("Restore", () => ((ISnapshotStateMachine)Outermost).Restore(input));
        }
    }

    public void Flush() => Guard("FlushAsync", () => Wait(((IDurableStateMachine)Outermost).FlushAsync(default)));

    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        Array.ForEach([.. _captures], Release);
        if (Machine is IAsyncDisposable disposable)
        {
            Guard(nameof(disposable.DisposeAsync), () => Wait(disposable.DisposeAsync()));
        }
        else
        {
            Guard(nameof(Dispose), () => (Machine as IDisposable)?.Dispose());
        }
    }

    private static InvalidOperationException ReturnedNull() => new("It returned null.");

    private static T Wait<T>(ValueTask<T> task) => task.AsTask().GetAwaiter().GetResult();

    private static void Wait(ValueTask task) => task.AsTask().GetAwaiter().GetResult();

    private static void RequireUnchanged(LoggedCommand command, in Entry entry)
    {
        if (!entry.Payload.Span.SequenceEqual(command.Payload))
        {
            string message = $"Apply changed the payload, which it shares with the log. Copy the bytes first.\n  on {command}";
            throw new DefectException(new Defect(SimulationFailureKind.ModifiedCommand, message));
        }
    }

    private byte[] Apply(LoggedCommand command)
    {
        Entry entry = command.ToEntry();
        byte[] reply = DefectException.Guard(
            "Apply",
            () => ((IStateMachine)Outermost).Apply(entry).ToArray(),
            () => $"\n  on {command}{_origin}"
        );
        RequireUnchanged(command, entry);
        return reply;
    }

    private void Release(IStateMachineSnapshot captured)
    {
        _captures.Remove(captured);
        Guard("Dispose of a captured state", captured.Dispose);
    }

    private T Guard<T>(string name, Func<T> call) => DefectException.Guard(name, call, () => _origin);

    private void Guard(string name, Action call) => Guard(name, () =>
        {
            call();
            return true;
        });
}
