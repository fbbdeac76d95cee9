using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node.Events;
using Raft.Core.Node.Forwarding;
using Raft.Core.Node.Leading;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Versions;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace Raft.Core.Node;

/// <summary>
/// Runs one member of a cluster. One loop drives the <see cref="RaftCore"/>, and another applies committed entries. A failure of the
/// storage, the state machine or an invariant stops the node permanently, and fails all pending calls.
/// </summary>
public sealed partial class RaftNode : IRaft, IAsyncDisposable
{
    private readonly RaftNodeOptions _options;
    private readonly IRaftStorage _storage;
    private readonly IRaftTransport _transport;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Mailbox _mailbox;
    private readonly RaftCore _core;
    private readonly NodeMetrics _metrics;
    private readonly CompletionPool<ProposalResult> _proposers;
    private readonly CompletionPool<bool> _readers;
    private readonly PendingProposals _proposals;
    private readonly PendingReads _reads;
    private readonly ApplyLoop _apply;
    private readonly LeaderWorkMonitor _workMonitor;
    private readonly VersionGate _versions;
    private readonly ClusterClock? _clock;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _completion;
    private IDisposable? _ticker;
    private Exception? _failure;
    private int _started;

    /// <summary>
    /// Creates a node that does nothing until <see cref="Start"/>. It does not own the storage or the transport: dispose them after the
    /// node.
    /// </summary>
    /// <param name="options">The node's identity and timing.</param>
    /// <param name="storage">Opened, and not in use elsewhere.</param>
    /// <param name="transport">Not started.</param>
    /// <param name="stateMachine">
    /// Empty. The node restores the newest snapshot to it, and then applies the log. The log is compacted only for an
    /// <see cref="ISnapshotStateMachine"/>.
    /// </param>
    /// <param name="time">
    /// The source of ticks and of real time. For <c>null</c> or <see cref="TimeProvider.System"/>, the node uses
    /// <see cref="BootTimeProvider"/>, which also counts the time for which the machine is suspended.
    /// </param>
    /// <param name="logger">Logs elections and failures.</param>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    /// <exception cref="InvalidOperationException">The state machine is older than the version that the log has activated.</exception>
    public RaftNode(
        RaftNodeOptions options,
        IRaftStorage storage,
        IRaftTransport transport,
        IStateMachine stateMachine,
        TimeProvider? time = null,
        ILogger<RaftNode>? logger = null)
        : this(options, storage, transport, stateMachine, time, logger, NodeScheduler.Default)
    {
    }

    internal RaftNode(
        RaftNodeOptions options,
        IRaftStorage storage,
        IRaftTransport transport,
        IStateMachine stateMachine,
        TimeProvider? time,
        ILogger<RaftNode>? logger,
        NodeScheduler scheduler)
        : this(options, storage, transport, stateMachine, time, logger, scheduler, node => node.CreateApplyLoop(stateMachine))
    {
    }

    /// <summary>The apply loop comes from a delegate, so that trimming removes the kind that a program does not use.</summary>
    private RaftNode(
        RaftNodeOptions options,
        IRaftStorage storage,
        IRaftTransport transport,
        object stateMachine,
        TimeProvider? time,
        ILogger<RaftNode>? logger,
        NodeScheduler scheduler,
        Func<RaftNode, ApplyLoop> createApplyLoop)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(storage);
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(stateMachine);
        options.Validate();
        _options = options;
        _versions = new VersionGate(stateMachine);
        Scheduler = scheduler;
        _completion = new TaskCompletionSource(scheduler.CompletionOptions);
        _released = new TaskCompletionSource(scheduler.CompletionOptions);
        _proposers = new CompletionPool<ProposalResult>(scheduler);
        _readers = new CompletionPool<bool>(scheduler);
        _slowDisk = new SlowDiskWatch(options.MaxSlowDiskTicks);
        _storage = storage;
        _transport = transport;
        _time = BootTimeProvider.InPlaceOf(time);
        _logger = logger ?? NullLogger<RaftNode>.Instance;
        _workMonitor = new LeaderWorkMonitor(_logger, _stop.Token);
        _mailbox = CreateMailbox();
        _coalescer = new MessageCoalescer(scheduler.AwakeTime, _mailbox.Wake);
        _events = new EventHub(options.EventCapacity);
        _metrics = options.GroupMetrics ?? new NodeMetrics(options.Id, options.ClusterId, _time);
        _proposals = new PendingProposals(_metrics);
        _reads = new PendingReads(_metrics);
        _sendHeld = held => Send(held.Message);
        _unsent = new ForwardQueue(options.MailboxCapacity, options.MailboxBytes);
        _forwarded = new ForwardedProposals(scheduler.NextRandom(), (transport as Groups.IGroupTransport)?.Forwarding);
        _backlog = new ApplyBacklog((ulong)options.MaxApplyBacklog, options.Raft.ElectionTicks);
        _tick = options.Ticker?.Interval ?? options.TickInterval;
        _electionTimeout = _tick * options.Raft.ElectionTicks;
        ulong seed = options.Seed ?? scheduler.NextRandom();
        RecoveredState recovered = WithRecordedCommit(storage.Recovered);
        _core = new RaftCore(options.Id, ClusterConfiguration.Empty, CreateCoreOptions(), recovered, storage, seed)
        {
            Budget = (transport as Groups.IGroupTransport)?.CreateBudget(_electionTimeout, _mailbox.Wake),
        };
        _versions.Follow(_core);
        if (storage.Recovered.IsEmpty && !options.Configuration.IsEmpty && !options.WaitForAllFounders)
        {
            _core.Bootstrap(options.Configuration);
        }

        _compaction = new Snapshots.CompactionPlanner(options, isDurable: stateMachine is IDurableStateMachine);
        _snapshotSaver = CreateSaver();
        _snapshotSender = CreateSender();
        _snapshotReceiver = CreateReceiver();
        _apply = createApplyLoop(this);
        _apply.Versioned = _versions.Machine;
        _apply.Rules = Rules.RuleCheck.Create(stateMachine, options);
        _clock = stateMachine is ITimedStateMachine timed
            ? new ClusterClock(_core, timed, _time, _electionTimeout * ForwardPatience)
            : null;
        _identity = CreateIdentityGuard();
        BeginFounding();
        _checksums = CreateChecksums(stateMachine);
        _seen = Look();
        _peerTable = new PeerTable(_time);
        _view = CreateView();
        Publish(refreshPeers: false);
        _metrics.Observe(() => Status, _mailbox);
        ObserveStateMachine(stateMachine);
    }

    /// <inheritdoc/>
    public NodeId Id => _options.Id;

    /// <inheritdoc/>
    public Task Completion => _completion.Task;

    internal NodeScheduler Scheduler { get; }

    /// <summary>Starts storage, transport and the node's loops.</summary>
    /// <exception cref="InvalidOperationException">The node was started before.</exception>
    public void Start()
    {
        if (Interlocked.Exchange(ref _started, 1) != 0)
        {
            throw new InvalidOperationException("The node has already been started.");
        }

        CompareFounders();
        WarnOfUnsafeStart();
        var listener = new Listener(this);
        _storage.Start(listener);
        _transport.UpdateMembers(_core.Configuration);
        _transport.Start(listener);
        NoteTick();

        // It knows of no leader, so there is none to wait for.
        _mailbox.PostNotice(() => _core.OnGone(NodeId.None));
        _ticker = _options.Ticker?.Add(_mailbox.PostTick) ?? TickThread.Start(_time, _tick, _mailbox.PostTick);
        _ = RunAsync();
    }

    /// <summary>
    /// Stops the node and fails all pending calls, within <see cref="RaftNodeOptions.StopTimeout"/>. A leader first tries to transfer
    /// leadership. A call of the state machine may still run afterwards: see <see cref="StateMachineReleased"/>. Idempotent.
    /// </summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _started, 1) == 0)
        {
            _stop.Cancel();
            _mailbox.Close();
            EndObservation();
            _released.TrySetResult();
            _completion.TrySetResult();
        }
        else if (!_stop.IsCancellationRequested)
        {
            await HandOverAsync().ConfigureAwait(false);
        }

        _stop.Cancel();
        await _completion.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <inheritdoc/>
    public ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
        => Propose(command, mayBeForwarded: false, cancellationToken);

    /// <inheritdoc/>
    public bool TryForward(ReadOnlyMemory<byte> command)
        => !_view.Leader.IsNone && _versions.Check(command) is null
            && _mailbox.TryPost(NodeInput.OfProposal(_versions.Complete(command), proposer: null));

    /// <inheritdoc/>
    public ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default)
        => RaftDiagnostics.Source.HasListeners() ? ReadTracedAsync(consistency, cancellationToken) : ReadUntraced(consistency, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    /// <summary>True once the node is stopping, which is then the reason why the mailbox rejects calls.</summary>
    private bool IsStopping => _stop.IsCancellationRequested || _completion.Task.IsCompleted;

    /// <summary>Receives the callbacks of the storage and the transport.</summary>
    private sealed class Listener(RaftNode node) : IStorageListener, ITransportListener
    {
        public void OnPersisted(ulong sequence) => node._mailbox.PostPersisted(sequence);

        public void OnFailed(Exception error) => node.Fail(error);

        /// <summary>
        /// Drops a message for another group: it has bypassed <see cref="Groups.SharedTransport"/>, and belongs to another log.
        /// </summary>
        public bool OnMessage(in Message message) => message.Group.IsDefault && node._mailbox.TryPost(NodeInput.OfMessage(message));

        public void OnUnreachable(NodeId peer) => node._mailbox.TryPost(NodeInput.OfUnreachable(peer));

        public void OnGone(NodeId peer) => node._mailbox.TryPost(NodeInput.OfGone(peer));
    }
}
