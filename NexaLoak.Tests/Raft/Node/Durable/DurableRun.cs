using System.Text;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.Storage;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>One seed of commands, reads and membership changes under faults. Nodes also crash inside state machine calls.</summary>
internal sealed class DurableRun : IDisposable
{
    private readonly DurableCluster _cluster;
    private readonly NodeWorld _world;
    private readonly NodeFaults _faults;
    private readonly List<string> _agreed = [];
    private readonly Dictionary<int, string> _acknowledged = [];
    private readonly List<Task> _calls = [];
    private readonly CancellationToken _token = new CancellationTokenSource().Token;
    private int _lastAcknowledged;
    private bool _isCalm;

    public DurableRun(ulong seed)
    {
        _cluster = new DurableCluster(3, snapshotEntries: 1 + (seed * 7 % 40), seed);
        _world = _cluster.World;
        _cluster.Add(ClusterConfiguration.Empty);
        _cluster.Network.IsNoisy = _world.OneIn(2);
        _faults = new NodeFaults(_world, _cluster.Hosts, _cluster.Network);
        foreach (DurableHost host in _cluster.Hosts)
        {
            host.UsesSessions = seed % 2 == 0;
            host.IsDurable = !_world.OneIn(5);
            host.WritesKept = unflushed => _world.Pick([0, unflushed, _world.Random.Below(unflushed + 1)]);
            host.OnStep = (step, _) => MaybeCrash(host, step);
        }
    }

    /// <summary>The calls of the state machine in which a node crashed.</summary>
    public List<DiskMachine.Step> CrashedIn { get; } = [];

    public int Acknowledged => _acknowledged.Count;

    public void Run()
    {
        _cluster.Start();
        while (_world.Now < 20 * NodeWorld.Second)
        {
            Act();
            Pass(_world.Random.Wait(15 * NodeWorld.Millisecond));
        }

        (_isCalm, _cluster.Network.IsNoisy) = (true, false);
        Pass(Math.Max(0, _faults.OverAt - _world.Now) + (15 * NodeWorld.Second));
        DurableHost leader = _cluster.Leader;
        _cluster.Await(ProposeAsync(leader));
        foreach (DurableHost host in _cluster.Hosts.Where(host => leader.Node.Status.Configuration.Contains(host.Id)))
        {
            _cluster.UntilCaughtUp(host);
            Assert.That(host.Node.Status.Configuration, Is.EqualTo(leader.Node.Status.Configuration));
        }

        Check();
        Assert.That(leader.Lines, Is.EqualTo(_agreed));
        Assert.That(_agreed.Distinct().Count(), Is.EqualTo(_agreed.Count), "a command was applied twice");
        Assert.That(_acknowledged.Where(line => _agreed[line.Key - 1] != line.Value), Is.Empty, "an acknowledged command is lost");
    }

    public void Dispose()
    {
        _isCalm = true;
        _cluster.Dispose();
    }

    private static bool IsExpected(Exception error) =>
        error
            is NotLeaderException
                or OutcomeUnknownException
                or ProposalDroppedException
                or RaftStoppedException
                or MembershipChangeException
                or SessionExpiredException
                or TimeoutException;

    private void Act()
    {
        if (_world.OneIn(60))
        {
            _faults.Inject();
        }

        if (_world.Pick(_cluster.Hosts) is { Process.Clock.IsPaused: false } host)
        {
            _calls.Add(
                _world.Random.Below(100) switch
                {
                    < 70 => ProposeAsync(host),
                    < 96 => ReadAsync(host),
                    < 97 => host.Node.BackupAsync(Stream.Null),
                    _ => ChangeMembersAsync(host),
                }
            );
        }
    }

    private Task MaybeCrash(DurableHost host, DiskMachine.Step step)
    {
        int odds = step switch
        {
            DiskMachine.Step.Apply => 500,
            DiskMachine.Step.Flush => 100,
            _ => 6,
        };
        if (!_isCalm && _world.OneIn(odds))
        {
            CrashedIn.Add(step);
            _world.In(_world.Random.Wait(NodeWorld.Millisecond), () => _faults.Crash(host, _world.Random.Wait(NodeWorld.Second / 2)));
        }

        return Task.CompletedTask;
    }

    private async Task ProposeAsync(DurableHost host)
    {
        byte[] command = _cluster.NextCommand();
        ReadOnlyMemory<byte> reply = host.UsesSessions
            ? await host.Client.ProposeAsync(command, _token)
            : (await host.Node.ForwardAsync(command)).Reply;
        int number = BitConverter.ToInt32(reply.Span);
        _acknowledged.Add(number, Encoding.UTF8.GetString(command));
        _lastAcknowledged = Math.Max(_lastAcknowledged, number);
    }

    private async Task ReadAsync(DurableHost host)
    {
        (int acknowledged, HostedProcess process) = (_lastAcknowledged, host.Process!);
        await host.Node.ReadBarrierAsync(ReadConsistency.Linearizable);

        // While it restores, this state machine is empty.
        if (!process.HasEnded && host.Store.Current != MachineDisk.Image.Empty && host.Lines.Count < acknowledged)
        {
            _world.Violate("linearizable reads", $"node {host.Id} shows {host.Lines.Count} of {acknowledged} acknowledged commands");
        }
    }

    /// <summary>The fourth node joins as a learner, and then gains and loses its vote.</summary>
    private async Task ChangeMembersAsync(DurableHost host)
    {
        NodeId joiner = _cluster.Hosts[^1].Id;
        bool isLearner = host.Node.Status.Configuration.Learners.Contains(joiner);
        ConfigurationChange none = ConfigurationChange.Empty;
        await host.Node.ChangeMembershipAsync(isLearner ? none.AddVoter(joiner) : none.AddLearner(joiner));
    }

    private void Pass(long microseconds)
    {
        long end = _world.Now + microseconds;
        _world.In(microseconds, static () => { });
        _world.Run(microseconds, () => _world.Now >= end);
        Check();
    }

    private void Check()
    {
        if (_calls.Find(call => call.IsFaulted && !IsExpected(call.Exception!.InnerException!)) is { } failed)
        {
            failed.GetAwaiter().GetResult();
        }

        _calls.RemoveAll(call => call.IsCompleted);
        foreach (DurableHost host in _cluster.Hosts)
        {
            if (host.Process?.Node.Status.Failure is { } failure)
            {
                Assert.Fail($"Node {host.Id} stopped: {failure}");
            }

            SnapshotMetadata? stored = host.Disk.Recovered.Snapshot;
            if (CheckpointSnapshot.Is(stored) && stored!.Id.Index > host.Store.Flushed.Position.Index)
            {
                Assert.Fail($"Node {host.Id} has a checkpoint at {stored.Id}, past flushed index {host.Store.Flushed.Position.Index}.");
            }

            _agreed.AddRange(host.Lines.Count > _agreed.Count ? host.Lines.GetRange(_agreed.Count, host.Lines.Count - _agreed.Count) : []);
            if (host.Lines.Count > 0 && host.Lines[^1] != _agreed[host.Lines.Count - 1])
            {
                Assert.Fail($"Node {host.Id} has diverged at line {host.Lines.Count}.");
            }
        }
    }
}
