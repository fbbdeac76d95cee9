using System.Collections.Immutable;
using System.Text;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>Programs whose replies or list orders differ in each process keep running, but faulty updates do not.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ProcessDependenceTests
{
    /// <summary>Makes a state too large for a checksum after each command, so that a crash leaves only replies to compare.</summary>
    private static readonly string Padding = new('x', 1 << 20);

    public enum Dependence
    {
        ListOrder,
        TypedReply,
        PlainReply,
    }

    [Test]
    public void An_unchanged_program_restarts([Values] Dependence dependence, [Values(1, 3)] int size, [Values] bool crashes)
    {
        var random = new Random(1);
        using DurableCluster cluster = Running(size, () => Create<IOriginal>(dependence, random));
        Propose(cluster);
        cluster.Await(crashes ? Task.CompletedTask : Task.WhenAll(cluster.Hosts.Select(static host => host.Node.StopAsync())));
        Assert.That(Deploy(cluster, cluster.Hosts, () => Create<IOriginal>(dependence, random)), Is.Null);
        cluster.Pass(seconds: 12);
        Assert.That(cluster.Hosts.Select(static host => RaftHealth.Evaluate(host.Node.Status).Reason), Is.All.Empty);
    }

    [Test]
    public void A_correct_update_is_rolled_out([Values] Dependence dependence, [Values] bool isLeaderFirst)
    {
        var random = new Random(1);
        using DurableCluster cluster = Running(3, () => Create<IOriginal>(dependence, random));
        foreach (DurableHost host in cluster.Hosts.OrderBy(host => (host == cluster.Leader) != isLeaderFirst).ToList())
        {
            Propose(cluster);
            Assert.That(Deploy(cluster, [host], () => Create<IUpdated>(dependence, random)), Is.Null);
        }
    }

    [Test]
    public void An_unordered_list_is_remembered_when_all_nodes_are_updated_at_once([Values(1, 3)] int size)
    {
        var random = new Random(1);
        using DurableCluster cluster = Running(size, () => Create<IOriginal>(Dependence.ListOrder, random));
        Propose(cluster);
        Assert.That(Deploy(cluster, [cluster.Leader], () => Create<IOriginal>(Dependence.ListOrder, random)), Is.Null);
        cluster.Pass(seconds: 2);
        Assert.That(Deploy(cluster, cluster.Hosts, () => Create<IUpdated>(Dependence.ListOrder, random)), Is.Null);
    }

    [TestCase(1, 1)]
    [TestCase(3, 1)]
    [TestCase(3, 2)]
    [TestCase(3, 3)]
    public void An_update_that_changes_a_fixed_order_is_refused(int size, int updated)
    {
        using DurableCluster cluster = Running(size, static () => new Lister<IOriginal>(static item => item));
        Propose(cluster);
        List<DurableHost> hosts = cluster.Hosts[..updated];
        Assert.That(Deploy(cluster, hosts, static () => new Lister<IUpdated>(static item => -item)), Does.Contain("another order"));
        cluster.Pass(seconds: 40);
        Assert.That(hosts.Select(static host => host.Node.Status.StateRefusal), Has.None.Null);
        Assert.That(Deploy(cluster, hosts, static () => new Lister<IOriginal>(static item => item)), Is.Null);
    }

    [Test]
    public void A_replica_that_was_updated_from_a_snapshot_does_not_excuse_a_changed_order()
    {
        using DurableCluster cluster = Running(3, static () => new Lister<IOriginal>(static item => item));
        Propose(cluster);
        cluster.Await(cluster.Hosts[0].Node.TakeSnapshotAsync());
        cluster.Pass(seconds: 1);
        Assert.That(Deploy(cluster, [cluster.Hosts[0]], static () => new Lister<IUpdated>(static item => -item)), Is.Null);
        Assert.That(
            Deploy(cluster, [cluster.Hosts[1]], static () => new Lister<IUpdated>(static item => -item)),
            Does.Contain("another order")
        );
    }

    private static object Create<TBuild>(Dependence dependence, Random random) =>
        dependence switch
        {
            Dependence.ListOrder => new Lister<TBuild>(_ => random.Next()),
            Dependence.TypedReply => new Stamper<TBuild>(random),
            _ => new PlainStamper<TBuild>(random),
        };

    private static DurableCluster Running(int size, Func<object> create)
    {
        var cluster = new DurableCluster(size, snapshotEntries: 1000);
        cluster.Hosts.ForEach(host => host.Substitute = _ => create());
        cluster.Start().Pass(seconds: 3);
        return cluster;
    }

    private static void Propose(DurableCluster cluster)
    {
        cluster.Await(cluster.Leader.Node.ProposeAsync("20"u8.ToArray()).AsTask());
        cluster.Pass(seconds: 1);
    }

    /// <summary>Returns the first refusal, even a brief one, or <c>null</c> once the nodes are ready.</summary>
    private static string? Deploy(DurableCluster cluster, List<DurableHost> hosts, Func<object> create)
    {
        hosts.ForEach(static host => host.Crash());
        hosts.ForEach(host => host.Substitute = _ => create());
        hosts.ForEach(static host => host.Start());
        cluster.Until(
            () => Refusal() is not null || hosts.TrueForAll(static host => host.Node.Status.IsReady),
            "the nodes serve or refuse"
        );
        return Refusal();

        string? Refusal() => hosts.Select(static host => host.Node.Status.StateRefusal).FirstOrDefault(static text => text is not null);
    }

    private interface IOriginal;

    private interface IUpdated;

    private sealed record Receipt(int Total, string Stamp);

    private sealed class Lister<TBuild>(Func<int, int> rank) : JsonStateMachine<ImmutableList<int>, int, ImmutableList<int>>([])
    {
        protected override (ImmutableList<int>, ImmutableList<int>) Apply(ImmutableList<int> state, int command)
        {
            ImmutableList<int> next = state.AddRange(Enumerable.Range(state.Count, command).OrderBy(rank));
            return (next, next);
        }
    }

    private sealed class Stamper<TBuild>(Random random) : JsonStateMachine<Receipt, int, Receipt>(new(0, Padding))
    {
        protected override (Receipt, Receipt) Apply(Receipt state, int command) =>
            (state with { Total = state.Total + command }, new(state.Total, $"{random.Next()}"));
    }

    private sealed class PlainStamper<TBuild>(Random random) : IStateMachine, IStateChecksum
    {
        private ulong _total;

        public ReadOnlyMemory<byte> Apply(in Entry entry) => Encoding.UTF8.GetBytes($"{++_total} {random.Next()}");

        public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new(_total);
    }
}
