using Google.Protobuf;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Models Raft as one log with a leader whenever a majority can talk. The state machine is the production one.</summary>
internal sealed class ReplicatedLog(World world)
{
    private const int BaseStateBytes = 96 << 10;
    private const int StateBytesPerServer = 8 << 10;

    // Applies every entry, while State goes through a snapshot at each election. A field that snapshots lose makes the two differ.
    private readonly FleetState _twin = new();
    private ulong _index;
    private Server? _successor;

    public FleetState State { get; } = new();

    public ulong Term { get; private set; }

    public Server? Leader { get; private set; }

    /// <summary>The leader's node, if it can answer the operator and the users.</summary>
    public NodeProcess? ReadyLeader => Leader is { IsConnected: true, ReadsSecrets: true } ? Leader.Process : null;

    /// <summary>The voters and the standby.</summary>
    public IReadOnlyList<Server> Voters { get; private set; } = [];

    public Server? Standby { get; private set; }

    /// <summary>The members that count toward a quorum.</summary>
    public IEnumerable<Server> Electors => Voters.Where(voter => voter != Standby);

    public ClusterConfiguration Configuration { get; private set; } = ClusterConfiguration.Empty;

    /// <summary>When the voters last heard each exit node.</summary>
    public Contacts Contacts { get; } = new(new SystemClock(world));

    public TimeSpan ElectedAt { get; private set; }

    /// <summary>If positive, the leader loses its office at this many proposals from now.</summary>
    public int ProposalsUntilDeath { get; set; }

    /// <summary>Called with the state before each accepted command.</summary>
    public Action<FleetData, Command> OnAccepted { get; set; } = (_, _) => { };

    /// <summary>A hash of the time, kind and proposer of each accepted command. Their content includes random keys.</summary>
    public int History { get; private set; }

    private bool HasMajority => 2 * Electors.Count(voter => voter.CanTalk) > Electors.Count();

    public void SetVoters(IEnumerable<Server> voters, Server? standby = null)
    {
        (Voters, Standby) = ([.. voters], standby);
        foreach (Server voter in Voters)
        {
            voter.TakeRole(isVoter: true);
        }

        Configuration = new ClusterConfiguration(
            Electors.Select(voter => new NodeId(voter.RaftId)),
            learners: standby is null ? [] : [new NodeId(standby.RaftId)],
            addresses: Voters.Select(voter => KeyValuePair.Create(new NodeId(voter.RaftId), $"https://voter{voter.RaftId}.invalid:7400"))
        );
        world.Change();
    }

    public void Depose(Server? successor = null)
    {
        (Leader, _successor) = (null, successor);
        world.Change();
    }

    /// <summary>Ends a leadership that has lost its majority, or else fills a vacancy. So an election takes one step.</summary>
    public void Elect()
    {
        if (Leader is not null && !(Leader.CanTalk && HasMajority))
        {
            Depose();
        }
        else if (Leader is null && HasMajority)
        {
            Server[] candidates = [.. Electors.Where(voter => voter.CanTalk)];
            Leader =
                _successor is not null && candidates.Contains(_successor) ? _successor : candidates[world.Random.Next(candidates.Length)];
            (Term, ElectedAt, _successor) = (Term + 1, world.Now, null);
            world.Note($"{Leader.Name} leads");
            world.Change();
            CheckSnapshot();
            Leader.Receive();
        }
    }

    /// <summary>Delivers heartbeats and the current state, and turns away servers that are not members.</summary>
    public void Exchange()
    {
        foreach (Server server in world.Servers)
        {
            bool isVoter = Voters.Contains(server);
            bool isHeard =
                Leader is not null
                && server is { Process: not null, Fork: null }
                && !server.Faults.Has(FaultKind.Partition)
                && (server.CanTalk || (isVoter && server.Faults.Has(FaultKind.OneWayPartition)));
            bool isMember = isHeard && (isVoter || server.Member is not null);
            server.IsConnected = isMember && !world.Fleet.Membership.Unconfirmed.Contains(server.Name);
            if (isHeard && !isMember && !DeletionRules.MayBeYoungerThanState(world.Fleet, server.Key, Term))
            {
                server.End("is told that it is no member");
                world.Change();
            }

            server.HeardAt = isHeard ? world.Now : server.HeardAt;
            if (server.IsConnected)
            {
                server.Term = Term;
                server.TakeRole(isVoter);
                server.Receive();
                if (!server.HasAsExitNode(FaultKind.LeaderLinkCut))
                {
                    Contacts.Hear(server.RaftId);
                }
            }
        }
    }

    public ProposalResult Commit(ReadOnlyMemory<byte> payload)
    {
        world.Thread.RequireCurrent();
        var entry = new Entry(Term, ++_index, EntryType.Command, payload);
        FleetData before = world.Fleet;
        ReadOnlyMemory<byte> reply = State.Apply(entry);
        Leader?.Receive();
        if (!reply.Span.SequenceEqual(_twin.Apply(entry).Span))
        {
            world.Fail(Invariant.ReplicasAgree, $"Two replicas reply differently to {Command.Parser.ParseFrom(payload.Span)}.");
        }

        if (CommandReply.Parser.ParseFrom(reply.Span).Accepted)
        {
            Record(before, Command.Parser.ParseFrom(payload.Span));
        }

        return new ProposalResult(Term, _index, reply);
    }

    /// <summary>Starts a new history with one voter, as 'nexaloak restore' does.</summary>
    public void Restore(FleetData restored, ulong backupTerm, Server voter)
    {
        Depose();
        SetVoters([voter]);
        Term = backupTerm + QuorumRecovery.TermGap;
        byte[] snapshot = FleetSnapshotCodec.Encode(new FleetView(++_index, restored)).ToByteArray();
        Load(State, snapshot);
        Load(_twin, snapshot);
    }

    /// <summary>
    /// Continues with the state that a member has received, as 'nexaloak node takeover' does. The other one keeps its own.
    /// </summary>
    public void TakeOver(Server member, ulong epoch)
    {
        foreach (Server former in Voters.Where(voter => voter != member))
        {
            former.Fork = new ForkedLog(world, former, Term, Configuration);
        }

        Restore(member.Replica.View.Fleet, (epoch - 1) * QuorumRecovery.TermGap, member);
    }

    public void CheckSnapshot()
    {
        byte[] snapshot = FleetSnapshotCodec.Encode(State.View).ToByteArray();
        if (!snapshot.AsSpan().SequenceEqual(FleetSnapshotCodec.Encode(_twin.View).ToByteArray()))
        {
            world.Fail(Invariant.ReplicasAgree, "A replica that was loaded from snapshots differs from one that applied the whole log.");
        }

        if (snapshot.Length > BaseStateBytes + (StateBytesPerServer * world.Fleet.Nodes.Count))
        {
            world.Fail(Invariant.StateIsBounded, $"The state of {world.Fleet.Nodes.Count} servers has {snapshot.Length} bytes.");
        }

        Load(State, snapshot);
    }

    public RaftStatus StatusOf(Server server) =>
        new()
        {
            Id = new NodeId(server.RaftId),
            Role = server == Leader ? Role.Leader : Role.Follower,
            Term = Term,
            Leader = server.IsConnected ? new NodeId(Leader!.RaftId) : NodeId.None,
            IsReady = server.IsConnected,
            SinceLeaderContact = server.IsConnected ? null : world.Now - server.HeardAt,
            LeadingFor = server == Leader ? world.Now - ElectedAt : TimeSpan.Zero,
            LastIndex = _index,
            CommitIndex = _index,
            AppliedIndex = _index,
            Configuration = Configuration,
            Peers = server == Leader ? [.. Voters.Where(voter => voter != server).Select(PeerOf)] : [],
        };

    private static void Load(FleetState state, byte[] snapshot)
    {
        using var content = new MemoryStream(snapshot);
        state.Restore(content);
    }

    /// <summary>Reports and retries that go on while nothing happens. They do not shorten the simulation's steps.</summary>
    private static bool IsRoutine(Command command) =>
        command
            is { ReportReach.Sights.Count: 0 }
                or { ReportLoad: not null }
                or { ReportConnections: not null }
                or { RelayReport.Connections: not null }
                or { ReportQuality: not null }
                or { RelayReport.Quality: not null }
                or { ReportFetches: not null }
                or { RelayReport.Load: not null }
                or { PauseOrders: not null }
                or { ReportTraffic: not null }
                or { RelayReport.Traffic: not null }
                or { ReportMachineCosts: not null }
                or { ReportShortage: not null };

    private PeerStatus PeerOf(Server voter)
    {
        ulong match =
            voter.IsConnected ? _index
            : voter.Term == Term ? voter.Replica.View.AppliedIndex
            : 0;
        return new PeerStatus(
            new NodeId(voter.RaftId),
            match,
            match + 1,
            default,
            voter.HeardAt >= ElectedAt ? world.Now - voter.HeardAt : null
        );
    }

    private void Record(FleetData before, Command command)
    {
        FleetData after = world.Fleet;
        world.Seen.Add(command.KindCase.ToString());
        History = HashCode.Combine(History, world.Now, command.KindCase, command.Proposer);
        if (!IsRoutine(command) || !ReferenceEquals(before.Users, after.Users))
        {
            world.Change();
        }

        for (int age = (int)(after.IncidentsSeen - before.IncidentsSeen); age > 0; age--)
        {
            Incident incident = after.Incidents[^age];
            world.Seen.Add(incident.Kind.ToString());
            world.Note($"{incident.Node}: {incident.Kind} {incident.Note}".TrimEnd());
        }

        OnAccepted(before, command);
    }
}
