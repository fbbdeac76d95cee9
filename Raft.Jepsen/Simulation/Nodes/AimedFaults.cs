using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Faults at moments that are too short for random ones: inside a state machine's call, and while a call is forwarded.</summary>
internal sealed class AimedFaults
{
    private readonly NodeWorld _world;
    private readonly NodeCluster _cluster;
    private readonly NodeFaults _faults;
    private readonly bool _crashesInCalls;
    private readonly bool _crashesInForwarding;

    public AimedFaults(NodeWorld world, NodeCluster cluster, NodeFaults faults)
    {
        (_world, _cluster, _faults) = (world, cluster, faults);
        (_crashesInCalls, _crashesInForwarding) = (world.OneIn(2), world.OneIn(2));
        cluster.OnMachineWorks = OnMachineWorks;
        cluster.Network.Sent += OnSent;
    }

    public bool IsArmed { get; set; } = true;

    /// <summary>The time by which every state machine and link works again.</summary>
    public long OverAt { get; private set; }

    public void HangMachine()
    {
        NodeHost host = (_world.OneIn(2) ? _cluster.Leader : null) ?? _world.Pick(_cluster.Hosts);
        long duration = _world.Random.Between(100_000, _world.Pick([2, 2, 14]) * NodeWorld.Second);
        _world.Count(NodeOccurrence.HungStateMachine);
        _world.Log($"the state machine of node {host.Id} hangs for {duration / NodeWorld.Millisecond} ms");
        host.MachineHungUntil = _world.Now + duration;
        OverAt = Math.Max(OverAt, host.MachineHungUntil);
        if (_world.OneIn(2))
        {
            // The node falls behind meanwhile, so a snapshot may overtake the work that waits for the state machine.
            long delay = _world.Random.Between(0, duration / 2);
            _world.In(delay, () => _faults.Partition(host, _world.Random.Between(0, duration - delay)));
        }
    }

    /// <summary>Two nodes lose each other, and both still reach the rest.</summary>
    public void CutLink()
    {
        (NodeId one, NodeId other) = (_world.Pick(_cluster.Hosts).Id, _world.Pick(_cluster.Hosts).Id);
        long duration = _world.Random.Between(100_000, 10 * NodeWorld.Second);
        _world.Log($"the link from node {one} to node {other} is cut for {duration / NodeWorld.Millisecond} ms");
        _cluster.Network.Cut(one, other, duration);
        _cluster.Network.Cut(other, one, _world.Pick([0, duration]));
        OverAt = Math.Max(OverAt, _world.Now + duration);
    }

    private void OnMachineWorks(NodeHost host, bool isRare)
    {
        if (IsArmed && _crashesInCalls && _world.OneIn(isRare ? 20 : 2_000))
        {
            Crash(host, NodeOccurrence.CrashInStateMachine);
        }
    }

    /// <summary>The receiver restarts, and its new process gets copies of the message.</summary>
    private void OnSent(Message message)
    {
        bool isCall = message.Type is MessageType.ForwardedProposal or MessageType.ProposalResponse or MessageType.ReadIndexResponse;
        if (!isCall || !IsArmed || !_crashesInForwarding || !_world.OneIn(200) || _cluster.Find(message.To) is not { } receiver)
        {
            return;
        }

        Crash(receiver, NodeOccurrence.CrashDuringForwarding);
        Message copy = message with { Entries = message.Entries.ToArray() };
        int rewinds = _cluster.Rewinds;
        for (int i = 0; i < 8; i++)
        {
            _world.In(_world.Random.Wait(200 * NodeWorld.Millisecond), Redeliver);
        }

        // A restore begins with no node of the old cluster running.
        void Redeliver()
        {
            if (IsArmed && rewinds == _cluster.Rewinds)
            {
                _cluster.Network.Redeliver(copy);
            }
        }
    }

    private void Crash(NodeHost host, NodeOccurrence kind)
    {
        _world.Count(kind);
        _world.Log($"{kind} at node {host.Id}");
        long duration = (10 * NodeWorld.Millisecond) + _world.Random.Wait(50 * NodeWorld.Millisecond);
        _world.In(_world.Random.Wait(2 * NodeWorld.Millisecond), () => _faults.Crash(host, duration));
    }
}
