using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.StateMachine.Members;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.StateMachine;

/// <summary>
/// A state machine that is a function of an immutable state and a typed command. It supplies the serialization, the snapshots, the
/// checksum and the versions. Members that are not part of its interfaces are thread-safe.
/// </summary>
/// <typeparam name="TState">The whole state. It must be deeply immutable, and survive a round trip through JSON.</typeparam>
/// <typeparam name="TCommand">The command, or a base type with a <see cref="JsonDerivedTypeAttribute"/> for each command.</typeparam>
/// <typeparam name="TReply">The reply.</typeparam>
public abstract class JsonStateMachine<TState, TCommand, TReply>
    : ISnapshotStateMachine,
        IVersionedStateMachine,
        IImmutableState,
        IStateRules,
        IObservedStateMachine,
        ILenientVersions
    where TState : class
{
    private readonly JsonTypeInfo<TState> _stateType;
    private readonly JsonTypeInfo<TCommand> _strictCommand;
    private readonly JsonTypeInfo<TCommand> _lenientCommand;
    private readonly StateShape _shape;
    private readonly SnapshotReader _reader;
    private volatile TState _state;
    private volatile IStateMachineObserver? _observer;
    private TaskCompletionSource? _changed;

    /// <summary>Serializes by reflection, with the default options.</summary>
    /// <param name="initial">The state before the first command.</param>
    [RequiresUnreferencedCode(JsonCommands<TCommand, TReply>.UsesReflection)]
    [RequiresDynamicCode(JsonCommands<TCommand, TReply>.UsesReflection)]
    protected JsonStateMachine(TState initial)
        : this(initial, JsonSerializerOptions.Default) { }

    /// <summary>Serializes with the given options.</summary>
    /// <param name="initial">The state before the first command.</param>
    /// <param name="json">Has a resolver for the three types. For Native AOT, pass <see cref="JsonSerializerContext.Options"/>.</param>
    /// <exception cref="NotSupportedException">The options have no metadata for a type, or JSON would lose a part of it.</exception>
    protected JsonStateMachine(TState initial, JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(initial);
        ArgumentNullException.ThrowIfNull(json);
        JsonContract.Require(json, typeof(TCommand), typeof(TReply), typeof(TState));
        (_state, Commands) = (initial, new(json));
        JsonSerializerOptions lenient = JsonContract.Harden(json);
        var strict = new JsonSerializerOptions(lenient) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
        strict.MakeReadOnly();
        _stateType = lenient.GetTypeInfo<TState>();
        _shape = StateShape.Of(_stateType);
        _reader = new(initial, _stateType, problem => _observer?.OnProblem(problem));
        _lenientCommand = lenient.GetTypeInfo<TCommand>();
        _strictCommand = strict.GetTypeInfo<TCommand>();
    }

    /// <summary>The state that this node has applied. It may be stale: see <see cref="ReadAsync"/>.</summary>
    public TState State => _state;

    /// <summary>Encodes and proposes commands.</summary>
    public JsonCommands<TCommand, TReply> Commands { get; }

    /// <inheritdoc/>
    public virtual int Version => 1;

    /// <inheritdoc/>
    int IVersionedStateMachine.Version =>
        Version > 1 && new Func<TCommand, int>(VersionOf).Method.DeclaringType == typeof(JsonStateMachine<TState, TCommand, TReply>)
            ? throw new InvalidOperationException(
                $"{GetType().Name} has version {Version}, so it must override VersionOf. Return the version that introduced the command, "
                    + "which is 1 for the old ones."
            )
            : Version;

    /// <inheritdoc/>
    bool IObservedStateMachine.HasRules =>
        new Func<TState, string?>(FindBrokenRule).Method.DeclaringType != typeof(JsonStateMachine<TState, TCommand, TReply>);

    /// <summary>The version that is active for the command being applied.</summary>
    protected int ActiveVersion { get; private set; } = 1;

    /// <summary>The log index of the command being applied.</summary>
    protected ulong LogIndex { get; private set; }

    /// <summary>Returns the state after a linearizable <see cref="IRaft.ReadBarrierAsync"/> on this state machine's node.</summary>
    public async Task<TState> ReadAsync(IRaft raft, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(raft);
        await raft.ReadBarrierAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        return _state;
    }

    /// <summary>Waits until this node's state meets a condition, and returns that state. It may miss a short-lived state.</summary>
    /// <exception cref="NotLeaderException">The node is cut off from the cluster, stalled, diverged or removed.</exception>
    /// <exception cref="RaftStoppedException">The node is stopping or has stopped.</exception>
    public async Task<TState> WaitUntilAsync(Func<TState, bool> condition, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(condition);
        while (true)
        {
            var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Task changed = (Interlocked.CompareExchange(ref _changed, signal, null) ?? signal).Task;
            if (_state is var state && _observer?.IsStateTrusted != false && condition(state))
            {
                return state;
            }

            if (_observer?.FindWaitError() is { } error)
            {
                throw error;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        // The proposer's node could read this command, and applies it. Answering with an error here would make the replicas diverge.
        TCommand command = Commands.DecodeCommand(entry.Payload.Span);
        LogIndex = entry.Index;
        try
        {
            (TState state, TReply reply) = Apply(_state, command);
            byte[] encoded = Commands.EncodeReply(reply);
            Publish(state);
            _observer?.OnApplied(entry.Index, failure: null);
            return encoded;
        }
        catch (Exception error) when (!ProcessErrors.Contains(error))
        {
            _observer?.OnApplied(entry.Index, error);

            // A mutable state may have changed.
            WakeReaders();
            return JsonCommands<TCommand, TReply>.EncodeFailure(error, _shape.IsMutable);
        }
    }

    /// <inheritdoc/>
    public IStateMachineSnapshot Capture() => new VerifiedSnapshot(_state, _reader);

    /// <inheritdoc/>
    public void Restore(Stream content) => Publish((TState?)_reader.Read(content));

    /// <inheritdoc/>
    public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new(ChecksumOf(_state, cancellationToken));

    /// <inheritdoc/>
    public int GetRequiredVersion(ReadOnlySpan<byte> command) => ReadVersion(command, _strictCommand).Version;

    /// <inheritdoc/>
    int ILenientVersions.GetVersionToApply(ReadOnlySpan<byte> command) => ReadVersion(command, _lenientCommand).Version;

    /// <inheritdoc/>
    string? ILenientVersions.FindReadError(ReadOnlySpan<byte> command) => ReadVersion(command, _strictCommand).Error;

    /// <inheritdoc/>
    MissingOffsets? ILenientVersions.CreateMissingOffsets() => MissingOffsets.For(_lenientCommand);

    /// <inheritdoc/>
    public void UseVersion(int version) => ActiveVersion = version;

    /// <inheritdoc/>
    TypedChecksums IImmutableState.CreateChecksums() =>
        new(() => _state, _stateType, _stateType.Options.GetTypeInfo<TReply>())
        {
            IsMutable = _shape.IsMutable,
            Enums = EnumNumbering.Of(_stateType.Options, typeof(TState), typeof(TCommand), typeof(TReply)),
        };

    /// <inheritdoc/>
    void IObservedStateMachine.Attach(IStateMachineObserver observer)
    {
        _observer = observer;
        VerifiedSnapshot.FindProblems(_state, _reader).ForEach(observer.OnProblem);
        MachineDependence.FindProblems(_state, _stateType, typeof(TCommand), typeof(TReply)).ForEach(observer.OnProblem);
    }

    /// <inheritdoc/>
    void IObservedStateMachine.WakeReaders() => WakeReaders();

    /// <inheritdoc/>
    bool IObservedStateMachine.Allows(Exception error) => AllowsException(error);

    /// <inheritdoc/>
    ValueTask<string?> IStateRules.FindBrokenRuleAsync(CancellationToken cancellationToken) => new(FindBrokenRule(_state));

    /// <summary>
    /// Returns the next state and the reply, deterministically. If it throws, an immutable state stays unchanged and the proposer gets
    /// <see cref="CommandFailedException"/>. Only errors of this process, such as a lack of memory or a missing assembly, stop the node.
    /// </summary>
    protected abstract (TState State, TReply Reply) Apply(TState state, TCommand command);

    /// <summary>
    /// The version that introduced a command's type, or the newest field that it uses. Must not use the state. A node does not start if
    /// <see cref="Version"/> is above 1 and this method is not overridden.
    /// </summary>
    protected virtual int VersionOf(TCommand command) => 1;

    /// <summary>
    /// Describes a rule that a state breaks, or returns <c>null</c>. The simulation and <c>raft-jepsen run</c> call it for the initial
    /// state, and after every command and restore. A node in production never does. An exception counts as a broken rule.
    /// </summary>
    protected virtual string? FindBrokenRule(TState state) => null;

    /// <summary>
    /// Whether <see cref="Apply(TState, TCommand)"/> is meant to throw this exception. Any other fails the simulation and
    /// <c>raft-jepsen run</c>. It has no effect in production.
    /// </summary>
    protected virtual bool AllowsException(Exception error) => false;

    private (int Version, string? Error) ReadVersion(ReadOnlySpan<byte> command, JsonTypeInfo<TCommand> type)
    {
        try
        {
            return JsonSerializer.Deserialize(command, type) is { } decoded ? (VersionOf(decoded), null) : (int.MaxValue, "It is null.");
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            return (int.MaxValue, error.Message);
        }
    }

    private ulong ChecksumOf(TState state, CancellationToken cancellationToken)
    {
        var checksum = new JsonChecksum(cancellationToken);
        using var writer = new Utf8JsonWriter(checksum);
        JsonSerializer.Serialize(writer, state, _stateType);
        writer.Flush();
        return checksum.Value;
    }

    private void Publish(TState? state)
    {
        _state = state ?? throw new InvalidOperationException("The state must not be null.");
        WakeReaders();
    }

    private void WakeReaders() => Interlocked.Exchange(ref _changed, null)?.SetResult();
}
