using Raft.Core.Consensus;
using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>Sums up the groups for health checks and metrics. The size of the result does not depend on the number of groups.</summary>
internal sealed class GroupMonitor(GroupEnvironment shared, GroupSupervisor supervisor)
{
    private const string NotAdopted = "The group has not adopted the cluster's members yet.";

    public const string FoundersLeft =
        "The group cannot be created, because too many of its first voters have left the cluster. Remove it, and create it again.";

    private const int MaxNamed = 3;

    public static RaftHealth CatalogNotRead { get; } =
        new(RaftHealthState.Unhealthy, "The node has not read the group catalog since its start.");

    public void AddGauges()
    {
        Gauge("raft.groups", "Groups in the catalog", () => shared.Catalog.Local.Groups.Count);
        Gauge("raft.groups.leading", "Groups that this node leads", () => supervisor.Replicas.Count(Leads));
        Gauge("raft.groups.degraded", "Groups that are degraded on this node", () => Count(RaftHealthState.Degraded));
        Gauge("raft.groups.unhealthy", "Groups that are unhealthy on this node", () => Count(RaftHealthState.Unhealthy));
        shared.Metrics.ObserveDivergence(() => supervisor.Replicas.Select(static each => each.Group?.Raft.Status).OfType<RaftStatus>());
    }

    public RaftHealth Evaluate(RaftHealthLimits? limits)
    {
        if (!shared.CaughtUp.Task.IsCompleted)
        {
            return CatalogNotRead;
        }

        (string Name, RaftHealth Health)[] all = EvaluateAll(limits);
        (string Name, RaftHealth Health)[] affected = [.. all.Where(static group => group.Health.State != RaftHealthState.Healthy)];
        if (affected.Length == 0)
        {
            return new RaftHealth(RaftHealthState.Healthy, "");
        }

        // One failed group must not take the node out of service for all others.
        bool servesNone = all.All(static group => group.Health.State == RaftHealthState.Unhealthy);
        IEnumerable<string> examples = affected
            .OrderBy(static group => group.Health.State != RaftHealthState.Unhealthy)
            .Take(MaxNamed)
            .Select(static group => $"{group.Name}: {group.Health.Reason}");
        return new RaftHealth(
            servesNone ? RaftHealthState.Unhealthy : RaftHealthState.Degraded,
            $"{affected.Length} of {all.Length} groups are not healthy. {string.Join(' ', examples)}"
        );
    }

    private static bool Leads(GroupReplica replica) => replica.Group?.Raft.Status is { Role: Role.Leader, IsStopped: false };

    private void Gauge(string name, string description, Func<long> value) => shared.Metrics.Gauge(name, "{group}", description, value);

    private int Count(RaftHealthState state) => EvaluateAll(limits: null).Count(group => group.Health.State == state);

    private (string Name, RaftHealth Health)[] EvaluateAll(RaftHealthLimits? limits)
    {
        ClusterConfiguration cluster = shared.Setup.CatalogNode.Status.Configuration;
        return [.. shared.Catalog.Local.Groups.Values.Select(group => (group.Name, Evaluate(group, cluster, limits)))];
    }

    private RaftHealth Evaluate(GroupRecord group, ClusterConfiguration cluster, RaftHealthLimits? limits) =>
        (group.Phase, supervisor.Find(group.Id)) switch
        {
            (GroupPhase.Removing, _) => Degraded("The group is being removed."),
            (_, { Failure: { } failure }) => new(RaftHealthState.Unhealthy, $"The replica has failed: {failure.Message}"),
            (GroupPhase.Creating, _) when 2 * group.Nodes.Count(cluster.Contains) <= group.Nodes.Length => Degraded(FoundersLeft),
            (GroupPhase.Creating, _) => Degraded("The group is being created."),
            (_, { Group.Raft.Status: { } status }) => Evaluate(group.Id, status, cluster, limits),
            _ => Degraded("The replica is being opened."),
        };

    private static RaftHealth Evaluate(GroupId id, RaftStatus status, ClusterConfiguration cluster, RaftHealthLimits? limits) =>
        RaftHealth.Evaluate(status, limits) switch
        {
            { State: not RaftHealthState.Healthy } health => health with { Reason = health.Reason + Advice(id, status, cluster) },
            _ when !status.IsReady => Degraded("The replica is catching up."),
            _ when !HasAdopted(status, cluster) => Degraded(NotAdopted),
            var health => health,
        };

    private static bool HasAdopted(RaftStatus status, ClusterConfiguration cluster) =>
        GroupMembers.Match(status.Configuration, cluster) && status.ConfigurationIndex <= status.CommitIndex;

    private static string Advice(GroupId id, RaftStatus status, ClusterConfiguration cluster)
    {
        NodeId[] removed = [.. status.Configuration.Members.Where(node => status.Configuration.IsVoter(node) && !cluster.Contains(node))];
        return status is { IsStateDiverged: true, StateRefusal: null } || status.DivergedMembers.Count > 0
                ? $" Delete only the data of group {id}, and keep a copy."
            : status.Leader.IsNone && removed.Length > 0
                ? $" The group still counts voters that the cluster has removed: {string.Join(", ", removed)}. "
                    + "If they are lost, run GroupRecovery."
            : status.Leader == status.Id && !HasAdopted(status, cluster) ? $" {NotAdopted}"
            : "";
    }

    private static RaftHealth Degraded(string reason) => new(RaftHealthState.Degraded, reason);
}
