using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Groups.Runtime;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Groups.Hosted;

internal sealed class BalancePlannerTests
{
    [TestCase(1000, 0, 0)]
    [TestCase(500, 500, 0)]
    [TestCase(2, 2, 0)]
    [TestCase(1, 0, 0)]
    [TestCase(34, 33, 34)]
    [TestCase(9, 9, 9, 0, 0)]
    [TestCase(0, 70, 3, 41, 12, 0, 90)]
    public void Leaders_converge_with_the_fewest_moves_and_then_stay(params int[] counts)
    {
        var fleet = new Planners(counts);
        int total = counts.Sum();
        int fewest = counts
            .OrderDescending()
            .Select((count, i) => Math.Max(0, count - ((total + counts.Length - 1 - i) / counts.Length)))
            .Sum();

        int[] moves = [.. Enumerable.Range(0, 40).Select(_ => fleet.Round())];

        Assert.That(moves.Sum(), Is.EqualTo(fewest));
        Assert.That(moves[^1], Is.Zero);
        Assert.That(fleet.Counts.Max() - fleet.Counts.Min(), Is.LessThanOrEqualTo(1));
    }

    [Test]
    public void A_node_that_keeps_losing_leaders_gets_them_less_and_less_often()
    {
        var fleet = new Planners([3, 3, 3]);
        int returns = 0;
        for (int round = 0; round < 300; round++)
        {
            fleet.Round();
            if (fleet.Counts[2] > 0)
            {
                returns++;
                fleet.Round();
                fleet.Evict(3);
            }
        }

        Assert.That(returns, Is.InRange(5, 11));
    }

    /// <summary>All nodes plan at once, from the same view.</summary>
    private sealed class Planners(int[] counts)
    {
        private readonly Dictionary<NodeId, BalancePlanner> _planners = counts
            .Select(static (_, i) => GroupCluster.NodeOf(i + 1))
            .ToDictionary(static node => node, static node => new BalancePlanner(node));

        private readonly NodeId[] _leaders =
        [
            .. counts.SelectMany(static (count, i) => Enumerable.Repeat(GroupCluster.NodeOf(i + 1), count)),
        ];

        public int[] Counts => [.. _planners.Keys.Select(node => _leaders.Count(leader => leader == node))];

        public int Round()
        {
            Dictionary<GroupId, NodeId> view = _leaders
                .Index()
                .ToDictionary(static each => new GroupId((ulong)each.Index), static each => each.Item);
            (NodeId From, NodeId To)[] moves =
            [
                .. _planners.SelectMany(each => each.Value.Plan(view, _planners.Keys).Select(to => (each.Key, to))),
            ];
            Array.ForEach(moves, move => _leaders[Array.IndexOf(_leaders, move.From)] = move.To);
            return moves.Length;
        }

        public void Evict(int node) => _leaders.AsSpan().Replace(GroupCluster.NodeOf(node), GroupCluster.NodeOf(1));
    }
}
