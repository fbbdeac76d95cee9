using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>Commands that lead to the deletion of a server, or prevent it.</summary>
internal static class DeletionCommands
{
    /// <summary>The highest deletion limit.</summary>
    public const int MaxPerHour = 1_000;

    private const string NoMember = "The fleet has no member with this Raft ID.";

    /// <summary>The leader passes on the limit of the cloud config.</summary>
    public static Transition SetLimit(FleetData fleet, SetDeletionLimit limit) => limit.PerHour > MaxPerHour
        ? Transition.Refused(fleet, $"The deletion limit is at most {MaxPerHour}.")
        : Accept(fleet, fleet.Machines.Deletions with { PerHour = (int)limit.PerHour });

    /// <summary>The leader removes a member that was replaced or is not needed.</summary>
    public static Transition Retire(FleetData fleet, RetireMember retire, CommandOrigin origin) => fleet.NodeByRaftId(retire.RaftId) switch
    {
        null => Transition.Refused(fleet, NoMember),
        { RemovalDueUnixMs: not 0 } => Transition.Accepted(fleet),
        var node => Count(fleet, LeaveCommands.Remove(fleet, new() { Name = node.Name, DueUnixMs = retire.DueUnixMs }, origin), origin),
    };

    /// <summary>How many members are not leaving.</summary>
    public static uint CountStaying(FleetData fleet) => (uint)fleet.Nodes.Values.Count(node => node.RemovalDueUnixMs == 0);

    /// <summary>An operator removes surplus members: all of them, or none.</summary>
    public static Transition ScaleDown(FleetData fleet, ScaleDown scale, CommandOrigin origin)
    {
        var result = Transition.Accepted(fleet);
        foreach (ulong id in scale.RaftIds)
        {
            result = fleet.NodeByRaftId(id) is { } node && (node.RemovalDueUnixMs != 0 || scale.Staying == CountStaying(fleet))
                ? LeaveCommands.Remove(result.Fleet, new RemoveNode { Name = node.Name, DueUnixMs = scale.DueUnixMs }, origin)
                : Transition.Refused(fleet, "Servers have joined or left meanwhile, so none is removed. Run the command again.");
            if (!result.Reply.Accepted)
            {
                return result with { Fleet = fleet };
            }
        }

        return result;
    }

    /// <summary>The leader ends a membership. The recorded key tells the server from one that joined after a backup.</summary>
    public static Transition Forget(FleetData fleet, ForgetMember forget, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(forget.RaftId) is not { } node)
        {
            return Transition.Refused(fleet, NoMember);
        }

        Transition left = LeaveCommands.Forget(fleet, new ForgetNode { Name = node.Name }, origin);
        FleetDeletions deletions = fleet.Machines.Deletions;
        return left.Reply.Accepted && DeletionRules.MayBeYoungerThanState(fleet, node.Profile.Key, origin.Term)
            ? Accept(left.Fleet, deletions with { RemovedKeys = [.. deletions.RemovedKeys.TakeLast(FleetLimits.Nodes), node.Profile.Key] })
            : left;
    }

    /// <summary>The leader lists the unknown servers. Kept ones stay on record while unlisted: their entry may come back.</summary>
    public static Transition Report(FleetData fleet, ReportUnknownServers report, CommandOrigin origin)
    {
        UnknownServer[] servers = [.. report.Servers.Select(UnknownServer.From)];
        if (servers.Length > CloudCommands.MostOrphans || !servers.All(server => server.IsValid))
        {
            return Transition.Refused(fleet, "A server is malformed, or there are too many.");
        }

        ImmutableSortedDictionary<string, UnknownServer> before = fleet.Machines.Deletions.Unknown;
        ImmutableSortedDictionary<string, UnknownServer> after = before
            .RemoveRange(before.Values.Where(server => server.Decision != ServerDecision.Keep).Select(server => server.Key))
            .SetItems(servers.Select(server => KeyValuePair.Create(server.Key, server with
            {
                Decision = DeletionRules.DecisionOn(fleet, server.Key),
                SinceUnixMs = before.GetValueOrDefault(server.Key)?.SinceUnixMs ?? origin.TimeUnixMs,
            })));
        FleetMachines machines = fleet.Machines with { Orphans = FleetMachines.None.Orphans };
        return Accept(fleet with { Machines = machines }, machines.Deletions with { Unknown = after });
    }

    /// <summary>The leader begins to delete an unknown server. Its retries need no further command, and so count once.</summary>
    public static Transition Sweep(FleetData fleet, SweepServer sweep, CommandOrigin origin) =>
        DeletionRules.DecisionOn(fleet, sweep.Key) == ServerDecision.None
            ? Count(fleet, Decide(fleet, new DecideServer { Key = sweep.Key, Decision = ServerDecision.Delete }, origin), origin)
            : Transition.Refused(fleet, "The server is already marked to be kept or deleted.");

    /// <summary>An operator keeps or deletes an unknown server.</summary>
    public static Transition Decide(FleetData fleet, DecideServer decide, CommandOrigin origin)
    {
        FleetDeletions deletions = fleet.Machines.Deletions;
        if (!deletions.Unknown.TryGetValue(decide.Key, out UnknownServer? server)
            || decide.Decision is not (ServerDecision.Keep or ServerDecision.Delete))
        {
            return Transition.Refused(fleet, "The server is not listed as unknown, or the decision is malformed. See 'nexaloak clouds'.");
        }

        if (decide.Decision == ServerDecision.Delete && fleet.NodeByAddress(server.Address) is { } node)
        {
            return Transition.Refused(fleet, $"{node.Name} runs on this server. Run 'nexaloak servers remove {node.Name}' first.");
        }

        UnknownServer decided = server with { Decision = decide.Decision, SinceUnixMs = origin.TimeUnixMs };
        return Accept(
            InterimDecisions.Without(fleet, server.Key), deletions with { Unknown = deletions.Unknown.SetItem(server.Key, decided) });
    }

    /// <summary>An operator ends the pause that follows a restore or a recovery.</summary>
    public static Transition Allow(FleetData fleet, CommandOrigin origin) =>
        Accept(fleet, fleet.Machines.Deletions with { AllowedTerm = origin.Term });

    /// <summary>Counts an accepted automatic deletion against the limit, or refuses it.</summary>
    public static Transition Count(FleetData before, Transition deletion, CommandOrigin origin)
    {
        FleetDeletions deletions = deletion.Fleet.Machines.Deletions;
        return !deletion.Reply.Accepted ? deletion
            : DeletionRules.WhyNot(before, origin.Term, origin.TimeUnixMs) is { } refusal ? Transition.Refused(before, refusal)
            : Accept(deletion.Fleet, deletions with { Recent = deletions.WithinHour(origin.TimeUnixMs).Add(origin.TimeUnixMs) });
    }

    private static Transition Accept(FleetData fleet, FleetDeletions deletions) =>
        Transition.Accepted(fleet with { Machines = fleet.Machines with { Deletions = deletions } });
}
