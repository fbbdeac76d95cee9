using Raft.Core.Groups;
using Raft.Core.Groups.Runtime;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Creates, gets and removes groups of a few names on any node, and checks the results against earlier calls.</summary>
internal sealed class GroupOperator(NodeWorld world, NodeCluster cluster, NodeCalls calls, NodeMembership membership)
{
    private const string Property = "N15 group catalog";

    private static readonly long _limit = (long)NodeHost.GroupTimeout.TotalMicroseconds + NodeWorld.Second;

    private readonly GroupName[] _names = [new("a"), new("b"), new("c")];

    /// <summary>The groups that must exist, each with the time at which a caller first got it.</summary>
    public IEnumerable<(CommandLedger Ledger, long Since)> Required =>
        cluster.Plan.HasGroups
            ? _names
                .Where(static name => name.Kept is not null)
                .Select(name => (cluster.LedgerOf(name.Kept!.Value.Id), name.Kept.Value.Since))
            : [(cluster.LedgerOf(GroupId.Default), -1)];

    /// <summary>The groups that must exist, by name.</summary>
    public Dictionary<string, GroupId> Kept =>
        _names.Where(static name => name.Kept is not null).ToDictionary(static name => name.Text, static name => name.Kept!.Value.Id);

    /// <summary>No fault is in effect, so no call may fail.</summary>
    public bool IsCalm { get; set; }

    public void Act()
    {
        int index = world.Random.Below(_names.Length);
        bool removes = _names[index].Known.Count > 0 && world.OneIn(2);
        if (removes && !IsCalm && world.OneIn(2))
        {
            HangMachines(world.Pick(cluster.Hosts));
        }

        if (cluster.PickProcess() is not GroupsProcess process)
        {
            return;
        }

        GroupName name = _names[index];
        Task call = removes ? RemoveAsync(process, name) : OpenAsync(process, name, create: !world.OneIn(4));
        calls.Track($"a call for group {name.Text}", process, GuardAsync(call, name), _limit);
    }

    /// <summary>Removes the groups for which the health check asks for that.</summary>
    public void RemoveStuck()
    {
        if (cluster.Leader?.Process is not GroupsProcess { Health.Reason: var reason } process)
        {
            return;
        }

        foreach (GroupName name in _names.Where(static name => name is { Kept: null, RemovalsUnderWay: 0 }))
        {
            if (reason.Contains($"{name.Text}: {GroupMonitor.FoundersLeft}", StringComparison.Ordinal))
            {
                calls.Track($"the removal of group {name.Text}", process, GuardAsync(RemoveAsync(process, name), name), _limit);
            }
        }
    }

    /// <summary>Creates every group that does not exist, and then gets it on a node whose catalog lags.</summary>
    public void CreateAll()
    {
        NodeHost lagging = world.Pick([.. cluster.Hosts.Where(static host => !host.IsWitness)]);
        cluster.Network.DropLargeMessages(lagging.Id, 5 * NodePlan.Tick);
        CreateEach(cluster.Leader!);
        world.Run(4 * NodePlan.Tick);
        Array.ForEach(_names, name => Open(lagging, name, create: false));
    }

    /// <summary>All nodes go on from an earlier catalog, which has at least these groups. No call is under way.</summary>
    public void Rewind(IReadOnlyDictionary<string, GroupId> kept)
    {
        for (int i = 0; i < _names.Length; i++)
        {
            string name = _names[i].Text;
            _names[i] = new GroupName(name) { Kept = kept.TryGetValue(name, out GroupId id) ? (id, world.Now) : null };
        }
    }

    public void CreateEach(NodeHost host) => Array.ForEach(_names, name => Open(host, name, create: true));

    /// <summary>Makes sure that clients have a group.</summary>
    public void Create(NodeHost host) => Open(host, world.Pick(_names), create: true);

    /// <summary>A removal then finds a state machine inside a call, which lasts longer than its node waits at a stop.</summary>
    private void HangMachines(NodeHost host)
    {
        world.Log($"the state machines of node {host.Id} hang");
        host.MachineHungUntil = Math.Max(host.MachineHungUntil, world.Now + (2 * NodeWorld.Second));
        world.Run(300 * NodeWorld.Millisecond);
    }

    private void Open(NodeHost host, GroupName name, bool create)
    {
        if (host.Process is GroupsProcess { Clock.IsPaused: false } process)
        {
            calls.Track($"a call for group {name.Text}", process, GuardAsync(OpenAsync(process, name, create), name), _limit);
        }
    }

    private async Task GuardAsync(Task call, GroupName name)
    {
        try
        {
            await call;
        }
        catch (Exception error) when (error is NotLeaderException or OutcomeUnknownException or RaftStoppedException)
        {
            world.Log($"a call for group {name.Text} failed: {error.Message}");
            if (IsCalm)
            {
                world.Violate("N8 known outcomes", $"without a fault, a call for group {name.Text} ended with: {error.Message}");
            }
        }
    }

    private async Task OpenAsync(GroupsProcess process, GroupName name, bool create)
    {
        world.Log($"node {process.Node.Id} {(create ? "creates" : "gets")} group {name.Text}");
        (GroupId? kept, int removals, bool isCertain) = (name.Kept?.Id, name.Removals, name.IsCertain);
        GroupId[] removed = [.. name.Removed];
        RaftGroup? group = create ? await process.Groups.CreateAsync(name.Text) : await process.Groups.GetAsync(name.Text);
        bool isUndisturbed = removals == name.Removals;
        if (process.HasEnded)
        {
            return;
        }

        world.Log($"group {name.Text} is {group?.Id.ToString() ?? "absent"}");
        if ((kept is not null && isUndisturbed && group?.Id != kept) || (group is not null && removed.Contains(group.Id)))
        {
            world.Violate(Property, $"node {process.Node.Id} has lost group {name.Text}, or returns one that was removed");
        }

        if (group is not null)
        {
            world.Count(NodeOccurrence.GroupCreated);
            name.Known.Add(group.Id);
            name.Kept ??= isCertain && isUndisturbed ? (group.Id, world.Now) : null;
        }
    }

    private async Task RemoveAsync(GroupsProcess process, GroupName name)
    {
        world.Log($"node {process.Node.Id} removes group {name.Text}");
        (GroupId[] doomed, GroupId? kept, int changes) = ([.. name.Known], name.Kept?.Id, membership.IsBusy ? -1 : membership.Requests);
        int removal = ++name.Removals;
        (name.Kept, name.IsCertain) = (null, false);
        name.RemovalsUnderWay++;
        bool isAlone = name.RemovalsUnderWay == 1;
        try
        {
            bool existed = await process.Groups.RemoveAsync(name.Text);
            if (process.HasEnded)
            {
                return;
            }

            name.IsCertain = isAlone && removal == name.Removals;
            if (kept is not null && name.IsCertain && !existed)
            {
                world.Violate(Property, $"node {process.Node.Id} has lost group {name.Text}");
            }

            if (kept is { } id && changes == membership.Requests)
            {
                RequireDeleted(id);
            }

            OnRemoved(name, doomed, commitsNothing: changes == membership.Requests);
        }
        finally
        {
            name.RemovalsUnderWay--;
        }
    }

    private void RequireDeleted(GroupId group)
    {
        NodeId[] voters = GroupMembers.VotersOf(membership.Members);
        if (2 * voters.Count(cluster.LedgerOf(group).DeletedBy.Contains) <= voters.Length)
        {
            world.Violate(Property, $"the removal of group {group} ends before a majority has deleted it");
        }
    }

    /// <summary>During a membership change, a removed group may still commit for a moment.</summary>
    private void OnRemoved(GroupName name, GroupId[] groups, bool commitsNothing)
    {
        world.Count(NodeOccurrence.GroupRemoved);
        world.Log($"group {name.Text} is removed");
        name.Known.ExceptWith(groups);
        name.Removed.UnionWith(groups);
        if (commitsNothing)
        {
            Array.ForEach(groups, group => cluster.LedgerOf(group).Close());
        }
    }

    private sealed class GroupName(string text)
    {
        public string Text => text;

        /// <summary>The group that must exist, because no removal can have been aimed at it.</summary>
        public (GroupId Id, long Since)? Kept { get; set; }

        /// <summary>The groups that callers got, and that are not known to be removed.</summary>
        public HashSet<GroupId> Known { get; } = [];

        public HashSet<GroupId> Removed { get; } = [];

        /// <summary>How many removals have begun.</summary>
        public int Removals { get; set; }

        public int RemovalsUnderWay { get; set; }

        /// <summary>No removal is under way, or may still take effect.</summary>
        public bool IsCertain { get; set; } = true;
    }
}
