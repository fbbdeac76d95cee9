using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Faults of processes, disks, clocks and the network. Each ends by itself.</summary>
internal sealed class NodeFaults(NodeWorld world, IReadOnlyList<SimulatedHost> hosts, NodeNetwork network)
{
    private const long Day = 86_400 * NodeWorld.Second;

    private readonly SimulatedHost _badClock = world.Pick(hosts);

    /// <summary>The time by which all faults so far are over.</summary>
    public long OverAt { get; private set; }

    /// <summary>False for a cluster that may have too few voters to outvote a wrong clock.</summary>
    public bool BreaksClocks { get; init; } = true;

    public void Inject()
    {
        SimulatedHost host = (world.OneIn(2) ? SimulatedHost.LeaderOf(hosts) : null) ?? world.Pick(hosts);
        long duration =
            world.OneIn(12) ? world.Random.Between(20, 30) * NodeWorld.Second : world.Random.Between(100_000, 3 * NodeWorld.Second);
        (NodeOccurrence kind, Action<SimulatedHost, long> inject) = world.Pick<(NodeOccurrence, Action<SimulatedHost, long>)>(
        [
            (NodeOccurrence.Crash, Crash), (NodeOccurrence.Crash, Crash), (NodeOccurrence.OrderlyStop, Stop), (NodeOccurrence.Pause, Pause),
            (NodeOccurrence.Partition, Partition), (NodeOccurrence.FalseGone, RejectConnections), (NodeOccurrence.HungDisk, HangDisk),
            (NodeOccurrence.SlowDisk, SlowDisk), (NodeOccurrence.SlowApply, SlowApply), (NodeOccurrence.WrongClock, BreakClock),
            (NodeOccurrence.Transfer, (_, _) => Transfer()),
            (NodeOccurrence.LargeMessagesLost, (target, time) => network.DropLargeMessages(target.Id, time)),
        ]);
        world.Log($"{kind} at node {host.Id} for {duration / NodeWorld.Millisecond} ms");
        world.Count(kind);
        OverAt = Math.Max(OverAt, world.Now + duration + NodeWorld.Second);
        inject(host, duration);
    }

    public void Transfer()
    {
        if (SimulatedHost.LeaderOf(hosts)?.Process is { Clock.IsPaused: false } leader)
        {
            _ = TransferAsync(leader.Node, world.Pick(hosts).Id);
        }
    }

    public void Crash(SimulatedHost host, long duration)
    {
        host.Crash();
        if (world.OneIn(2))
        {
            ReportGone(host);
        }

        OverAt = Math.Max(OverAt, world.Now + duration);
        world.In(duration, host.Start);
    }

    public void Partition(SimulatedHost host, long duration)
    {
        bool isOneWay = duration < 5 * NodeWorld.Second && world.OneIn(4);
        foreach (SimulatedHost other in hosts.Where(other => other != host))
        {
            network.Cut(other.Id, host.Id, duration);
            network.Cut(host.Id, other.Id, isOneWay ? 0 : duration);
        }

        OverAt = Math.Max(OverAt, world.Now + duration);
    }

    private async Task TransferAsync(RaftNode node, NodeId target)
    {
        try
        {
            await node.TransferLeadershipAsync(target);
        }
        catch (Exception error) when (error is NotLeaderException or LeadershipTransferException or RaftStoppedException)
        {
            world.Log($"no transfer to node {target}: {error.Message}");
        }
    }

    private void Stop(SimulatedHost host, long duration)
    {
        if (host.Process is { Clock.IsPaused: false, IsStopping: false } process)
        {
            process.IsStopping = true;
            _ = process.StopAsync();
            world.In(NodeWorld.Second, () =>
            {
                if (host.Process == process)
                {
                    Crash(host, duration);
                }
            });
        }
    }

    public void Pause(SimulatedHost host, long duration)
    {
        if (host.Process?.Clock is { } clock)
        {
            clock.Pause();
            world.In(duration, clock.Resume);
        }
    }

    /// <summary>A firewall that rejects: the others take the node for gone while it runs on.</summary>
    private void RejectConnections(SimulatedHost host, long duration)
    {
        Partition(host, world.OneIn(3) ? 0 : duration);
        world.In(20 * NodeWorld.Millisecond, () => ReportGone(host));
    }

    public void ReportGone(SimulatedHost host)
    {
        foreach (SimulatedHost other in hosts.Where(other => other != host))
        {
            network.ReportGone(other.Id, host.Id);
        }
    }

    private void HangDisk(SimulatedHost host, long duration) => host.Disk.HungUntil = world.Now + duration;

    private void SlowDisk(SimulatedHost host, long duration)
    {
        NodeDisk disk = host.Disk;
        disk.ExtraLatency = world.Random.Between(50, 900) * NodeWorld.Millisecond;
        world.In(duration, () => disk.ExtraLatency = 0);
    }

    private void SlowApply(SimulatedHost host, long duration)
    {
        if (host.Process?.Scheduler is { } scheduler)
        {
            scheduler.ApplyDelay = world.Random.Between(50, 900) * NodeWorld.Millisecond;
            world.In(duration, () => scheduler.ApplyDelay = 0);
        }
    }

    /// <summary>Always the same machine's: only one wrong clock is promised to do no harm.</summary>
    private void BreakClock(SimulatedHost host, long duration)
    {
        _badClock.WallError = BreaksClocks ? world.Pick([-365 * Day, -Day / 24, Day / 24, 365 * Day]) : 0;
        world.In(duration, () => _badClock.WallError = 0);
    }
}
