using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;

namespace Raft.Jepsen.Simulation.Nodes.Losses;

/// <summary>
/// Empties most founders, a sole founder, or all nodes of a cluster. Survivors start late, the operator chooses a history, and a node of
/// the other history returns.
/// </summary>
internal sealed class LossRun
{
    /// <summary>A survivor campaigns within two election timeouts, and a lost message costs another attempt.</summary>
    private const long NoticeLimit = 8 * NodeWorld.Second;

    private readonly NodeWorld _world;
    private readonly NodeNetwork _network;
    private readonly List<LossHost> _hosts;
    private readonly LossClients _clients;
    private readonly ClusterConfiguration _members;
    private readonly bool _waits;

    private LossRun(NodeWorld world, int size, bool hasSoleFounder, bool waits)
    {
        (_world, _network, _waits) = (world, new NodeNetwork(world) { IsNoisy = world.OneIn(3) }, waits);
        _members = new([.. Enumerable.Range(1, size).Select(static id => new NodeId((ulong)id))]);
        _hosts = [.. _members.Members.Select(id => new LossHost(world, _network, OptionsOf(id)))];
        _clients = new(world, _hosts);

        RaftNodeOptions OptionsOf(NodeId id) =>
            new()
            {
                Id = id,
                Configuration =
                    !hasSoleFounder ? _members
                    : id.Value == 1 ? new([id])
                    : ClusterConfiguration.Empty,
                WaitForAllFounders = waits,
            };
    }

    /// <exception cref="PropertyViolationException">A property broke.</exception>
    public static void Draw(NodeWorld world)
    {
        int kind = world.Random.Below(5);
        var run = new LossRun(world, kind < 2 ? world.Pick([2, 3]) : world.Pick([3, 3, 5]), hasSoleFounder: kind < 2, world.OneIn(2));
        world.Log($"{run._hosts.Count} nodes lose data; WaitForAllFounders is {run._waits}");
        try
        {
            run.Found(hasSoleFounder: kind < 2);
            Action lose =
                kind < 2 ? run.EmptySoleFounder
                : kind < 4 ? run.EmptyMajority
                : run.EmptyAll;
            lose();
        }
        finally
        {
            world.Log($"the run ends:{run}");
            run._hosts.ForEach(static host => host.Crash());
            world.Drain();
        }
    }

    public override string ToString() =>
        string.Concat(_hosts.Select(static host => $"\n  node {host.Id}: {Describe(host.Process?.Node.Status)}"));

    private static string Describe(RaftStatus? status) =>
        status is null ? "down" : $"{status.Role} of {status.Configuration}. {RaftHealth.Evaluate(status).Reason}";

    private void Found(bool hasSoleFounder)
    {
        _hosts.ForEach(static host => host.Start());
        _clients.Start();
        if (hasSoleFounder)
        {
            Grow(_hosts[0]);
        }

        Settle();
    }

    private void EmptyMajority()
    {
        _world.Count(NodeOccurrence.MajorityEmptied);
        LossHost[] shuffled = [.. _hosts.OrderBy(_ => _world.Random.Next())];
        int count = (int)_world.Random.Between((_hosts.Count / 2) + 1, _hosts.Count - 1);
        (LossHost[] emptied, LossHost[] survivors) = (shuffled[..count], shuffled[count..]);
        _hosts.ForEach(static host => host.Crash());
        HashSet<int> original = Forget(keepsPromise: _waits);
        Array.ForEach(emptied, static host => host.ReplaceDisk());
        Array.ForEach(emptied, static host => host.Start());
        Pass(_world.Pick([0, 2, 10]) * _world.Random.Between(1, NodeWorld.Second));

        // A survivor may reach only one node of the new history.
        foreach (LossHost hidden in _world.OneIn(3) && _clients.Acknowledged.Count > 0 ? emptied[1..] : [])
        {
            Array.ForEach(survivors, survivor => Cut(survivor, hidden, 2 * NoticeLimit));
        }

        Array.ForEach(survivors, static host => host.Start());
        ExpectHalt(emptied, survivors);
        Choose(survivors[0], original, emptied[0]);
    }

    private void EmptySoleFounder()
    {
        _world.Count(NodeOccurrence.SoleFounderEmptied);
        (LossHost founder, LossHost[] peers) = (_hosts[0], [.. _hosts.Skip(1)]);
        bool isHeard = _waits && _world.OneIn(2);
        _network.IsNoisy &= !isHeard;
        HashSet<int> original = Forget(keepsPromise: isHeard);
        founder.ReplaceDisk();
        if (!isHeard)
        {
            Array.ForEach(peers, static host => host.Crash());
        }

        // Followers of a lost leader call it only once their election timeout has passed.
        Pass(_world.Random.Between(0, 3 * NodeWorld.Second));
        founder.Start();
        Pass(6 * NodeWorld.Second);
        if (isHeard && peers.Length > 1)
        {
            Settle();
            return;
        }

        // Two peers would be a majority, and could serve their own history.
        Array.ForEach(peers[..1], static host => host.Start());
        ExpectHalt([founder], peers);
        Choose(peers[0], original, founder);
    }

    /// <summary>The operator starts a new cluster on purpose.</summary>
    private void EmptyAll()
    {
        Forget(keepsPromise: false);
        NodeDisk[] old = [.. _hosts.Select(static host => host.ReplaceDisk())];
        _hosts.ForEach(static host => host.Start());
        Settle();
        int stale = _world.Random.Below(_hosts.Count);
        ReturnOn(_hosts[stale], old[stale]);
    }

    /// <summary>The new side stays silent without the survivors, and after restarts.</summary>
    private void ExpectHalt(LossHost[] emptied, LossHost[] survivors)
    {
        Pass(NoticeLimit);
        _clients.ExpectsSilence = true;
        Pass(2 * NodeWorld.Second);
        Array.ForEach(survivors, static host => host.Crash());
        Pass(_world.Pick([1, 8]) * NodeWorld.Second);
        foreach (LossHost host in emptied.Where(_ => _world.OneIn(2)))
        {
            host.Crash();
            host.Start();
        }

        Pass(5 * NodeWorld.Second);
    }

    /// <summary>Recovers a node of either history, and empties all others.</summary>
    private void Choose(LossHost survivor, HashSet<int> original, LossHost emptied)
    {
        HashSet<int> later = [.. _clients.Acknowledged.Except(original)];
        if (later.Count > 0)
        {
            _world.Count(NodeOccurrence.NewHistoryHalted);
        }

        // As the manual says, the node with the longest log is recovered.
        _hosts.ForEach(static host => host.Crash());
        bool keepsNew = later.Count > 0 && _world.OneIn(2);
        LossHost kept = keepsNew ? _hosts.Where(host => later.IsSubsetOf(host.Written)).DefaultIfEmpty(emptied).First() : survivor;
        LossHost other = keepsNew ? survivor : emptied;
        NodeDisk otherDisk = other.Disk;
        bool keepsMembers = _world.OneIn(2);
        _world.Log($"node {kept.Id} is recovered");
        kept.Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, kept.Id, keepsMembers ? _members : new([kept.Id]), keepsMembers));
        foreach (LossHost host in _hosts.Where(host => host != kept))
        {
            host.ReplaceDisk();
            host.Join();
        }

        (_clients.ExpectsSilence, _clients.Required) = (false, keepsNew ? [.. later.Intersect(kept.Written)] : original);
        _clients.Acknowledged.Clear();
        _hosts.ForEach(static host => host.Start());
        if (!keepsMembers)
        {
            Grow(kept);
        }

        Settle();
        ReturnOn(other, otherDisk);
    }

    private void ReturnOn(LossHost host, NodeDisk old)
    {
        if (_hosts.Count < 3)
        {
            return;
        }

        _world.Count(NodeOccurrence.StaleNodeReturned);
        _world.Log($"node {host.Id} returns on an old directory");
        host.ReplaceDisk(old);
        host.Start();
        Pass(NoticeLimit);
        _clients.Acknowledged.Clear();
        Await(() => _clients.Acknowledged.Count > 0, "a node on an old directory has stopped the cluster", LossClients.Halts);
    }

    private void Grow(LossHost founder)
    {
        foreach (LossHost joiner in _hosts.Where(host => host != founder))
        {
            Task change = Task.CompletedTask;
            Await(IsAdded, $"node {joiner.Id} is not added", LossClients.Kept);

            bool IsAdded()
            {
                if (SimulatedHost.LeaderOf(_hosts)?.Process?.Node is not { Status: { IsReady: true } status } leader || !change.IsCompleted)
                {
                    return false;
                }

                _world.Log(change.Exception?.Message ?? $"node {joiner.Id} is being added");
                bool isVoter = status.Configuration.IsVoter(joiner.Id);
                change = isVoter ? change : leader.ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(joiner.Id)).AsTask();
                return isVoter;
            }
        }
    }

    /// <summary>Waits until every node has all acknowledged writes on its disk, and makes them the promise.</summary>
    private void Settle()
    {
        int before = _clients.Acknowledged.Count;
        Await(() => _clients.Acknowledged.Count > before + 1, "no write is acknowledged", LossClients.Kept);
        _clients.IsWriting = false;
        Await(() => _hosts.TrueForAll(IsSettled), "the nodes do not become healthy", LossClients.Kept);
        Pass(2 * NodeWorld.Second);
        Await(() => _hosts.TrueForAll(IsSettled), "the nodes do not stay healthy", LossClients.Kept);
        (_clients.Required, _clients.IsWriting) = ([.. _clients.Required, .. _clients.Acknowledged], true);

        bool IsSettled(LossHost host) =>
            host.Process!.Node.Status is { IsReady: true, ClusterIdentity: not 0, RejoiningMembers: [] }
            && host.Disk.IsIdle
            && _clients.Acknowledged.IsSubsetOf(host.Written);
    }

    /// <returns>What was promised so far.</returns>
    private HashSet<int> Forget(bool keepsPromise)
    {
        HashSet<int> original = _clients.Required;
        _clients.Required = keepsPromise ? original : [];
        _clients.Acknowledged.Clear();
        return original;
    }

    private void Cut(LossHost one, LossHost other, long duration)
    {
        _network.Cut(one.Id, other.Id, duration);
        _network.Cut(other.Id, one.Id, duration);
    }

    private void Pass(long duration)
    {
        _world.In(duration, static () => { });
        _world.Run(duration);
    }

    private void Await(Func<bool> condition, string failure, string property)
    {
        for (long end = _world.Now + (90 * NodeWorld.Second); !condition(); Pass(100 * NodeWorld.Millisecond))
        {
            if (_world.Now > end)
            {
                throw new PropertyViolationException(property, failure + this);
            }
        }
    }
}
