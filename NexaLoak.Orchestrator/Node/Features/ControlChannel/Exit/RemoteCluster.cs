using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>
/// The cluster as a server sees it that does not vote, through its session with one voter. It looks like a follower that never leads, so the features need not know
/// the difference. Thread-safe.
/// </summary>
internal sealed class RemoteCluster(ulong raftId, FleetState state, VoterList voters, TimeProvider time)
    : IRaft, IDomainCertificate, IRevisionSecrets
{
    // A voter says something every two seconds.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ReceivedUsers _users = new();
    private VoterSession? _main;
    private VpnRecord? _document;
    private SessionNews _news = new();
    private volatile IReadOnlyDictionary<string, string> _secrets = new Dictionary<string, string>();
    private ulong _count;
    private bool _hasExtract;
    private long? _heard;
    private volatile bool _isBootstrapped;

    /// <inheritdoc/>
    public NodeId Id { get; } = new(raftId);

    /// <inheritdoc/>
    public Task Completion => _completion.Task;

    /// <inheritdoc/>
    public CancellationToken LeadershipToken { get; } = new(canceled: true);

    /// <inheritdoc/>
    public string Pem => _secrets.GetValueOrDefault(SecretNames.DomainTls, "");

    /// <summary>Whether the node knows its users: from a voter, or from its own last run.</summary>
    public bool HasState
    {
        get
        {
            lock (_gate)
            {
                return _count > 0;
            }
        }
    }

    /// <summary>Whether the state comes from a voter that did not ask a majority. It is good for serving users, and nothing else.</summary>
    public bool IsBootstrapped => _isBootstrapped;

    /// <inheritdoc/>
    public RaftStatus Status
    {
        get
        {
            lock (_gate)
            {
                TimeSpan? silence = _heard is { } heard ? time.GetElapsedTime(heard) : null;
                return new RaftStatus
                {
                    Id = Id,
                    Role = Role.Follower,
                    Term = _news.Term,
                    Leader = new NodeId(_news.Leader),
                    SinceLeaderContact = silence,
                    IsReady = _main is not null && _hasExtract && silence < Silence,
                    LastIndex = 0,
                    CommitIndex = 0,
                    AppliedIndex = 0,
                    Configuration = voters.Current.IsEmpty
                        ? ClusterConfiguration.Empty
                        : new ClusterConfiguration(voters.Current.Select(voter => new NodeId(voter.RaftId))),
                };
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null) => _secrets;

    /// <summary>Starts with the users of the node's last run. Must be called before any session.</summary>
    public void Resume(FleetUsers users)
    {
        lock (_gate)
        {
            state.Show(FleetSnapshotCodec.Encode(new FleetView(++_count, FleetData.Empty)), users);
        }
    }

    /// <summary>Starts with a voter's last known state, unless the node has a state, which may be newer.</summary>
    /// <returns>Whether it was taken.</returns>
    public bool TryBootstrap(SessionNews news)
    {
        lock (_gate)
        {
            if (_count > 0)
            {
                return false;
            }

            // The list of voters and a promotion are taken only from a session. The barrier waits for the lock, and so for the state.
            _isBootstrapped = true;
            _secrets = SessionSecrets.Read(news);
            news.Extract.AppliedIndex = ++_count;
            state.Show(news.Extract, new ReceivedUsers().Take(news, FleetUsers.None));
            return true;
        }
    }

    /// <inheritdoc cref="RosterVote.Dissents"/>
    public bool Dissents(Roster roster) => RosterVote.Dissents(roster, voters.Current);

    /// <summary>Makes a session the one that the server's extract comes through, unless there is one.</summary>
    /// <returns>Whether it is.</returns>
    public bool TryChoose(VoterSession session)
    {
        lock (_gate)
        {
            _main ??= session.IsOver ? null : session;
            return _main == session;
        }
    }

    /// <summary>A session has ended: the next one to ask takes its place.</summary>
    public void Leave(VoterSession session)
    {
        lock (_gate)
        {
            session.IsOver = true;
            if (_main == session)
            {
                (_main, _hasExtract) = (null, false);
                _users.Clear();
            }
        }
    }

    /// <summary>Takes in what the chosen session's voter says.</summary>
    public void Take(VoterSession session, SessionNews news)
    {
        FleetUsers users;
        lock (_gate)
        {
            if (_main != session)
            {
                return;
            }

            _heard = time.GetTimestamp();
            users = _users.Take(news, state.View.Fleet.Users);
            if (news.Extract is null)
            {
                return;
            }

            // A new session begins with the document, so that none is kept from another voter.
            _document = news.KeepsDocument ? _document : news.Extract.Vpn;
            news.Extract.Vpn = _document;
            news.Extract.AppliedIndex = ++_count;
            (_news, _secrets) = (news, SessionSecrets.Read(news));
        }

        state.Show(news.Extract, users);

        // Whoever waits for the fleet looks at its state next. To an empty one it would seem that there are no users any more.
        lock (_gate)
        {
            _hasExtract |= _main == session;
            _isBootstrapped = false;
        }
    }

    /// <inheritdoc/>
    public bool TryForward(ReadOnlyMemory<byte> command)
    {
        lock (_gate)
        {
            return _main?.TryReport(Command.Parser.ParseFrom(command.Span)) ?? false;
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<RaftEvent> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        yield break;
    }

    /// <inheritdoc/>
    /// <remarks>A bootstrapped node passes, so that its VPN service starts, although its status is not ready.</remarks>
    public ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            return consistency != ReadConsistency.Leader && (_isBootstrapped || Status.IsReady) ? ValueTask.CompletedTask : throw NotHere();
        }
    }

    /// <inheritdoc/>
    public ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default) => throw NotHere();

    /// <inheritdoc/>
    public ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default) => throw NotHere();

    /// <inheritdoc/>
    public ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change, ulong? expectedIndex = null, CancellationToken cancellationToken = default) => throw NotHere();

    private NotLeaderException NotHere() => new(Status.Leader);
}
