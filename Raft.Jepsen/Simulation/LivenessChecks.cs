using Raft.Core.Log;
using Raft.Jepsen.Simulation.Clients;

namespace Raft.Jepsen.Simulation;

/// <summary>After the faults a core majority must elect a leader, commit, and come to one state.</summary>
/// <param name="world">What is judged.</param>
/// <param name="agreement">Who leads, and whether all have the same.</param>
/// <param name="clients">Propose a command now and then.</param>
/// <param name="store">Clients of a workload, who must come to an end too; <c>null</c> where there are none.</param>
internal sealed class LivenessChecks(World world, Agreement agreement, PlainClients clients, StoreClients? store)
{
    private const int CommitWithin = 20;
    private const int QuietTimeouts = 10;

    private long _healedAt;
    private bool _leaderSeen;
    private ulong _probe;
    private ulong _probeTerm;
    private ulong _backlog;
    private long _convergedAt;
    private ulong _convergedTerm;
    private long _idleSince;
    private long _sentBefore;
    private bool _linkStaysCut;
    private int _probesCommitted;
    private SimulatedNode? _successor;

    /// <summary>Nothing is left to wait for.</summary>
    public bool HaveEnded { get; private set; }

    /// <summary>The faults are over.</summary>
    public void Begin(bool linkStaysCut)
    {
        _linkStaysCut = linkStaysCut;
        _healedAt = world.Scheduler.Now;
        _backlog = world.Nodes.Max(node => node.Disk.Issued.LastIndex);
        world.Scheduler.In(world.Plan.ElectionTimeout, new SimulationEvent(EventKind.LivenessCheck, 0, 0, 0));
    }

    /// <summary>Looks once an election timeout.</summary>
    public void Look()
    {
        if (store is { ReadFinally: true })
        {
            return;
        }

        world.Scheduler.In(world.Plan.ElectionTimeout, new SimulationEvent(EventKind.LivenessCheck, 0, 0, 0));
        long timeouts = (world.Scheduler.Now - _healedAt) / world.Plan.ElectionTimeout;
        SimulatedNode? leader = agreement.Leader();
        if (_linkStaysCut)
        {
            CheckCommitsInSpiteOfCut(leader, timeouts);
            return;
        }

        if (_successor is not null)
        {
            CheckTransfer(leader);
            return;
        }

        if (!_leaderSeen)
        {
            Demand(
                leader is not null || timeouts < LeaderWithin,
                "L1 a leader",
                $"no leader {timeouts} election timeouts after the faults");
            _leaderSeen = leader is not null;
        }

        Probe(leader);
        Demand(
            (_probe > 0 && world.Committed.LastIndex >= _probe) || timeouts < CommitWithin + Patience + BacklogTimeouts,
            "L2 a commit",
            $"a new command is not committed {timeouts} election timeouts after the faults");

        // A transfer that was requested during the faults can outlast them on a paused leader. Its election is not needless.
        bool converged = leader is { Core.TransferTarget.IsNone: true }
            && world.Committed.LastIndex >= _probe && agreement.IsReachedUnder(leader);
        Demand(
            converged || timeouts < CommitWithin + Patience + BacklogTimeouts,
            "L3 one state",
            $"the nodes differ {timeouts} election timeouts after the faults");
        if (converged && store is null or { HaveEnded: true })
        {
            CheckQuiet(leader!);
        }
    }

    /// <summary>
    /// Election timeouts until there must be a leader. Without pre-vote a node that can't win may spoil the term of the only one that can, again and again by bad
    /// luck: where every vote is needed, one run in a million takes more than ten.
    /// </summary>
    private int LeaderWithin => world.Plan.Options.PreVote ? 10 : 20 + Patience;

    /// <summary>
    /// Election timeouts granted on top where nodes that missed changes of the membership may raise the term without being able to win. They do not call a candidate
    /// that they take for no member, so it hears of their terms only by refusals of its own, and must then campaign again before the next of them does. With two
    /// such nodes that takes 20 election timeouts on average, and its tail is that of a geometric distribution: of 81 draws the longest took 85.
    /// </summary>
    private int Patience => MayBeDisturbed && !world.Plan.Options.PreVote ? 400 : 0;

    /// <summary>Proposes a command, once for each leader, until one is committed.</summary>
    private void Probe(SimulatedNode? leader)
    {
        if (leader is not null && (_probe == 0 || (_probeTerm < leader.Core!.Term && world.Committed.LastIndex < _probe)))
        {
            LogId id = clients.Probe(leader);
            (_probe, _probeTerm) = (id.Index, id.Term);
        }
    }

    /// <summary>L9: with one direction of one link cut for good, command after command is committed.</summary>
    private void CheckCommitsInSpiteOfCut(SimulatedNode? leader, long timeouts)
    {
        if (_probe > 0 && world.Committed.LastIndex >= _probe)
        {
            _probe = 0;
            if (++_probesCommitted >= QuietTimeouts && store is null or { HaveEnded: true })
            {
                End();
                return;
            }
        }

        Probe(leader);
        Demand(
            timeouts < (CommitWithin * (1 + _probesCommitted)) + BacklogTimeouts,
            "L9 commits in spite of a cut link",
            $"{_probesCommitted} commands are committed {timeouts} election timeouts after the faults");
    }

    /// <summary>Catching up takes at worst a round trip for each entry that the nodes hold, and the snapshots as long as their throttle wants.</summary>
    private long BacklogTimeouts
    {
        get
        {
            long bytes = world.Nodes.Length * (world.Plan.SnapshotPadding + 16L);
            long throttled = bytes / world.Plan.Options.SnapshotBytesPerTick * world.Plan.TickLength;
            return (((long)_backlog + (bytes / world.Plan.Options.SnapshotChunkBytes)) * 8_000 + (2 * throttled)) / world.Plan.ElectionTimeout;
        }
    }

    /// <summary>Without pre-vote and check-quorum a node that the cluster does not know any more may raise the term as often as it likes.</summary>
    private bool MayBeDisturbed
        => (world.Plan.ChangeInterval > 0 || world.Plan.Spares > 0) && world.Plan.Options is not { PreVote: true, CheckQuorum: true };

    /// <summary>L4: once all is well, nobody starts an election; L8: every read and proposal has ended.</summary>
    private void CheckQuiet(SimulatedNode leader)
    {
        if (_convergedAt == 0)
        {
            _convergedAt = world.Scheduler.Now;
            _convergedTerm = leader.Core!.Term;
        }

        if (_idleSince == 0 && world.Scheduler.Now >= _convergedAt + world.Plan.ElectionTimeout)
        {
            _idleSince = world.Scheduler.Now;
            _sentBefore = world.Network.Sent;
        }

        Demand(
            leader.Core!.Term == _convergedTerm || MayBeDisturbed,
            "L4 no needless election",
            $"term {leader.Core.Term} follows {_convergedTerm} in a sound cluster");
        if (world.Scheduler.Now - _convergedAt < QuietTimeouts * world.Plan.ElectionTimeout)
        {
            return;
        }

        CheckTraffic();
        foreach (SimulatedNode node in world.Nodes)
        {
            int reads = node.Reads.Count + node.ReadsToServe.Count + node.StaleReads.Count;
            Demand(
                reads == 0 && node.Proposals.Count == 0,
                "L8 every call ends",
                $"node {node.Id} still owes {reads} reads and {node.Proposals.Count} proposals an answer");
        }

        _successor = MayBeDisturbed ? null : clients.HandOver(leader);
        if (_successor is null)
        {
            End();
        }
    }

    /// <summary>L11: in a sound and idle cluster a leader hands over to whom it wants, and soon.</summary>
    private void CheckTransfer(SimulatedNode? leader)
    {
        Demand(
            leader == _successor && leader!.Core!.Term == _convergedTerm + 1,
            "L11 a transfer succeeds",
            $"node {_successor!.Id} does not lead the next term an election timeout after it was asked to");
        _successor = null;
        End();
    }

    /// <summary>Clients of a workload read every key once more.</summary>
    private void End()
    {
        HaveEnded = store is null;
        store?.BeginFinalReads();
    }

    /// <summary>
    /// L5: an idle cluster sends a heartbeat to each node, and each answers. What is said while a leader hears that all have what it has counts as work, and has
    /// an election timeout to end.
    /// </summary>
    private void CheckTraffic()
    {
        long heartbeats = 1 + ((world.Scheduler.Now - _idleSince) / (world.Plan.Options.HeartbeatTicks * world.Plan.TickLength));
        long most = 2 * (world.Nodes.Length - 1) * heartbeats;
        long sent = world.Network.Sent - _sentBefore;
        Demand(
            sent <= most || MayBeDisturbed,
            "L5 idle traffic",
            $"{sent} messages in {heartbeats} heartbeats of an idle cluster of {world.Nodes.Length} nodes");
    }

    private static void Demand(bool holds, string property, string detail)
    {
        if (!holds)
        {
            throw new PropertyViolationException(property, detail);
        }
    }
}
