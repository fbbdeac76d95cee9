using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>An <see cref="IRaft"/> that commits at once while it is the log's leader. Its status is whatever the test says, right or wrong.</summary>
internal sealed class FakeRaft : IRaft
{
    private readonly FakeLog _log;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly EventHub _events = new(capacity: 100);
    private RaftStatus _status;
    private Action _lose = () => { };
    private int _barriers;
    private int _forwarded;

    public FakeRaft(FakeLog log, ulong id = 1)
    {
        _log = log;
        Id = new NodeId(id);
        _status = new RaftStatus
        {
            Id = Id,
            Role = Role.Follower,
            Term = 0,
            Leader = NodeId.None,
            LastIndex = 0,
            CommitIndex = 0,
            AppliedIndex = 0,
            Configuration = new ClusterConfiguration([Id]),
        };
    }

    public NodeId Id { get; }

    public RaftStatus Status => Volatile.Read(ref _status);

    public Task Completion => _completion.Task;

    public CancellationToken LeadershipToken { get; private set; } = new(canceled: true);

    /// <summary>Raft ids of the cluster's members.</summary>
    public IReadOnlyList<ulong> Members
    {
        init => _status = _status with { Configuration = new ClusterConfiguration([.. value.Select(id => new NodeId(id))]) };
    }

    /// <summary>Called before each barrier is answered; throws to refuse it.</summary>
    public Action OnBarrier { get; set; } = () => { };

    /// <summary>Called after each command is applied; throws to lose the answer.</summary>
    public Action<Command> OnCommitted { get; set; } = _ => { };

    /// <summary>Carries out a transfer of the leadership; throws to refuse it.</summary>
    public Action<NodeId> OnTransfer { get; set; } = _ => throw new LeadershipTransferException("There is no other voter to lead.");

    /// <summary>Drops what is forwarded, as a network may.</summary>
    public bool LosesForwarded { get; set; }

    /// <summary>Whether a read barrier passes although another node leads.</summary>
    public bool ReadsAsFollower { get; init; }

    public int Forwarded => Volatile.Read(ref _forwarded);

    public int Barriers => Volatile.Read(ref _barriers);

    /// <summary>Wins an election.</summary>
    public void Lead(ulong term, TimeSpan leadingFor = default, params PeerStatus[] peers)
    {
        _log.Leader = this;
        Show(Role.Leader, term, leadingFor, peers);
    }

    /// <summary>Changes any part of what the node shows.</summary>
    public void Alter(Func<RaftStatus, RaftStatus> change) => Volatile.Write(ref _status, change(Status));

    /// <summary>Changes what the node believes of itself, and nothing else.</summary>
    public void Show(Role role, ulong term, TimeSpan leadingFor = default, params PeerStatus[] peers)
    {
        (Role before, ulong termBefore) = (Status.Role, Status.Term);
        bool isChange = (role, term) != (before, termBefore);
        if (isChange)
        {
            _lose();
        }

        // Whoever gets the new token must also see the new term, as after a real node's read barrier.
        Volatile.Write(ref _status, Status with { Role = role, Term = term, LeadingFor = leadingFor, Peers = peers });
        if (isChange && role == Role.Leader)
        {
            var leadership = new CancellationTokenSource();
            (LeadershipToken, _lose) = (leadership.Token, leadership.Cancel);
        }

        _events.Publish(new RoleChanged(before, role, term));
    }

    public ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        if (_log.Leader != this)
        {
            throw new NotLeaderException(NodeId.None);
        }

        ulong term = Status.Term;
        (ulong index, ReadOnlyMemory<byte> reply) = _log.Append(term, command);
        OnCommitted(Command.Parser.ParseFrom(command.Span));
        return ValueTask.FromResult(new ProposalResult(term, index, reply));
    }

    public ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default)
    {
        OnTransfer(target);
        return ValueTask.CompletedTask;
    }

    public bool TryForward(ReadOnlyMemory<byte> command)
    {
        if (_log.Leader is not { } leader)
        {
            return false;
        }

        Interlocked.Increment(ref _forwarded);
        if (!LosesForwarded)
        {
            _log.Append(leader.Status.Term, command);
        }

        return true;
    }

    public ValueTask<ProposalResult> ForwardAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        FakeRaft leader = _log.Leader ?? throw new NotLeaderException(NodeId.None);
        Interlocked.Increment(ref _forwarded);
        return LosesForwarded ? throw new OutcomeUnknownException("The leader did not answer.") : leader.ProposeAsync(command, cancellationToken);
    }

    public IAsyncEnumerable<RaftEvent> WatchAsync(CancellationToken cancellationToken = default) => _events.WatchAsync(cancellationToken);

    public ValueTask<ClusterConfiguration> ChangeMembershipAsync(ConfigurationChange change, ulong? expectedIndex, CancellationToken cancellationToken)
        => throw new NotSupportedException();

    public ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default)
    {
        OnBarrier();
        if (_log.Leader != this && !ReadsAsFollower)
        {
            throw new NotLeaderException(NodeId.None);
        }

        Interlocked.Increment(ref _barriers);
        return ValueTask.CompletedTask;
    }
}
