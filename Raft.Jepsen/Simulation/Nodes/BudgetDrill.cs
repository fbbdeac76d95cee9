using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Log;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// One node leads all groups, and a follower acknowledges nothing for a moment. The groups share the budget for it, and send nothing twice.
/// </summary>
internal sealed class BudgetDrill(NodeWorld world, NodeCluster cluster, NodeClients clients) : Drill(world, cluster, "N17 byte budget")
{
    private const int CommandsPerGroup = 40;

    /// <summary>A group may exceed its share by one message, which is one entry with this budget.</summary>
    private const long EntryBytes = 64;

    private readonly Dictionary<GroupId, long> _bytes = [];
    private readonly HashSet<(GroupId Group, LogId Id)> _entries = [];

    public void Run()
    {
        if (Others.Where(static host => !host.IsWitness).ToArray() is not { Length: > 0 } followers)
        {
            return;
        }

        GatherLeaders();
        NodeHost follower = World.Pick(followers);
        World.Log($"drill: the disk of node {follower.Id} hangs under all groups");
        World.Count(NodeOccurrence.BudgetExhausted);
        follower.Disk.HungUntil = World.Now + (2 * Tick);
        Cluster.Network.Sent += OnSent;
        clients.Burst(Leader, CommandsPerGroup);
        World.Run(Tick);
        (long budget, int groups) = (Cluster.Plan.GroupBudget, Leader.Process!.Replicas.Count);
        string sent = $"with a budget of {budget} bytes, {groups} groups sent {string.Join(", ", _bytes.Values)} bytes without an answer";
        Require(_bytes.Values.Sum() <= budget + (groups * EntryBytes), sent);
        Require(_bytes.Count == groups && _bytes.Values.Max() <= (budget / 2) + EntryBytes, sent);
        Require(
            World.Run(3 * Tick, () => _entries.Count >= groups * CommandsPerGroup),
            "the groups do not go on when the follower answers"
        );
        Cluster.Network.Sent -= OnSent;

        void OnSent(Message message)
        {
            if (message is { Type: MessageType.AppendRequest, Group.IsDefault: false } && message.To == follower.Id)
            {
                Count(message);
            }
        }
    }

    private void GatherLeaders()
    {
        Task[] transfers =
        [
            .. Others
                .SelectMany(static host => host.Process!.Replicas)
                .Where(static replica => replica.Node.Status.Role == Role.Leader)
                .Select(replica => replica.Node.TransferLeadershipAsync(Leader.Id).AsTask()),
        ];
        World.Run(2 * Tick);
        Require(transfers.All(static transfer => transfer.IsCompletedSuccessfully), "a group's leadership cannot be transferred");
    }

    private void Count(in Message append)
    {
        foreach (ref readonly Entry entry in append.Entries.Span)
        {
            _bytes[append.Group] = _bytes.GetValueOrDefault(append.Group) + entry.Size;
            if (!_entries.Add((append.Group, entry.Id)))
            {
                World.Violate("N17 byte budget", $"without a loss, entry {entry.Id} of group {append.Group} is sent twice");
            }
        }
    }
}
