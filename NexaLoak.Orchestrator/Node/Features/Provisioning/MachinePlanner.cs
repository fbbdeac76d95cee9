using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Decides when servers are rented, get another address, and are given back: pure functions. A new server comes before the old one leaves.</summary>
internal static class MachinePlanner
{
    // How many servers one need may use up. An order that the provider refused has cost nothing, and does not count.
    private const int MostTries = 3;

    // A retry waits so long for the deletion of the failed server, which may be stuck.
    private const long DeletionWaitMs = TimeSpan.MillisecondsPerMinute;

    // An operator waits for the order, so it fails if no other place takes it soon after a refusal.
    private const long RefusedRequestMs = 3 * TimeSpan.MillisecondsPerMinute;

    // After so long what kept a successor from its work may be over.
    private const long AgainMs = 6 * TimeSpan.MillisecondsPerHour;

    // A new server that starts slowly looks crashed. Its successor would have it deleted after it has begun to serve.
    private const long SlowStartMs = 10 * TimeSpan.MillisecondsPerMinute;

    // The node first restarts a hung engine, and that gets time to work.
    private const long SelfRepairMs = 2 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The servers that are needed, the most urgent first. An order changes the list, so only one may be taken from it.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="plan">The cloud config.</param>
    /// <param name="nowUnixMs">The time.</param>
    /// <param name="forLoad">The server that the load calls for, if any.</param>
    public static IEnumerable<MachineNeed> Needs(FleetData fleet, CloudPlan plan, long nowUnixMs, MachineNeed? forLoad = null)
    {
        IEnumerable<MachineNeed> again =
            from machine in fleet.Machines.Machines.Values
            where !IsForCapacity(machine) && MayRetry(fleet, machine, nowUnixMs) && !DelaysRetry(machine, nowUnixMs)
            where machine.IsRequested || MachineMembers.ReplacedBy(fleet, machine) is not { } node || !fleet.Bans.IsStanding(node)
                || AddressBudget.Allows(fleet, node, nowUnixMs)
            select new MachineNeed(MachineNeed.IdOf("again", machine.Id), machine.Cause)
            {
                Replaces = machine.Replaces, Removes = machine.Removes, Country = CountryOf(fleet, machine.Region), After = machine,
            };
        IEnumerable<MachineNeed> capacity = CountryCount.Needs(fleet, nowUnixMs)
            .Concat((TooFew(fleet, plan.Scale, nowUnixMs) ?? forLoad) is { } need ? [need] : []);
        return again.Concat(Lost(fleet, plan, nowUnixMs)).Concat(capacity.Select(one => AfterLastOrder(fleet, one)));
    }

    /// <summary>Whether an order has failed, and another one may still follow it.</summary>
    public static bool MayRetry(FleetData fleet, Machine machine, long nowUnixMs) =>
        IsUnansweredFailure(fleet, machine) && ServersMade(fleet, machine) < MostTries
        && nowUnixMs - machine.StageUnixMs < (machine.IsRequested && !machine.IsMade ? RefusedRequestMs : TimeSpan.MillisecondsPerDay)
        && (machine.Replaces.Length == 0 || (MachineMembers.ReplacedBy(fleet, machine) is { } replaced
            && !IsSucceeded(fleet, replaced, machine.OrderedUnixMs)
            && (machine is { Removes: true, IsRequested: true } || fleet.Server(replaced).NeedsReplacementSince is not null)));

    /// <summary>Whether the retry of a failed order still waits for the deletion, which frees its share of the limits.</summary>
    public static bool DelaysRetry(Machine machine, long nowUnixMs) =>
        machine is { Stage: MachineStage.Deleting, ServedUnixMs: 0 } && nowUnixMs - machine.StageUnixMs < DeletionWaitMs;

    /// <summary>What else there is to do: other addresses for banned servers.</summary>
    public static IEnumerable<Command> Steps(FleetData fleet, CloudPlan plan, long nowUnixMs)
    {
        foreach (Machine machine in fleet.Machines.Machines.Values.Where(machine => machine.Stage == MachineStage.Serving))
        {
            if (fleet.Nodes.GetValueOrDefault(machine.Name) is { } node && IsToMove(fleet, plan, machine, node, nowUnixMs)
                && AddressBudget.Allows(fleet, node, nowUnixMs))
            {
                yield return new Command { StepMachine = new StepMachine { Id = machine.Id, From = MachineStage.Serving, To = MachineStage.Moving } };

                // The move changes the address budget.
                if (fleet.Containment.IsOn)
                {
                    yield break;
                }
            }
        }
    }

    /// <summary>The rented servers that can be spared, the least used first, or the worst off where the fleet ranks by that. None of them votes, and no country gets too few.</summary>
    public static IEnumerable<FleetNode> Spare(FleetData fleet, long nowUnixMs)
    {
        Dictionary<string, int> surplus = fleet.Pools.Pools.Values.Where(pool => pool.Least > 0).ToDictionary(pool => pool.Country, pool => CountryCount.Of(fleet, pool.Country) - pool.Least);
        foreach (FleetNode node in LeastUsed(fleet, fleet.Pools.StrategyOf("") == Strategy.HealthScore ? Chooser.Scores(fleet, nowUnixMs) : []))
        {
            string country = CountryCodes.Of(node.Profile.Country);
            if (!surplus.TryGetValue(country, out int left))
            {
                yield return node;
            }
            else if (left > 0)
            {
                surplus[country] = left - 1;
                yield return node;
            }
        }
    }

    /// <summary>How many servers serve, or will soon.</summary>
    public static int Count(FleetData fleet) =>
        fleet.Nodes.Values.Count(node => fleet.Server(node).Serves)
            + fleet.Machines.Machines.Values.Count(machine => machine.IsComing && machine.Replaces.Length == 0);

    // A country with a name of its own has users who are led there by it.
    private static string CountryOf(FleetData fleet, string place) => CountryCodes.Of(place) is var country && fleet.Pools.Pools.GetValueOrDefault(country) is { IsForUsers: false } ? country : "";

    private static IEnumerable<FleetNode> LeastUsed(FleetData fleet, Dictionary<string, int> scores) =>
        from node in fleet.Nodes.Values
        let machine = fleet.Machines.Of(node.Name)
        where machine is { Stage: MachineStage.Serving } && !fleet.Server(node).IsLeaving && !fleet.Membership.Votes(node)
            && !fleet.Membership.Admissions.ContainsKey(node.Name)
        orderby fleet.Server(node).Serves, scores.GetValueOrDefault(node.Name),
            fleet.Traffic.Servers.GetValueOrDefault(node.Name)?.Users ?? 0,
            fleet.Machines.Loads.GetValueOrDefault(node.Name)?.Connections ?? 0, machine.MonthlyCents descending
        select node;

    // Such a need is derived from the state again for as long as it lasts. A separate retry would order a second server.
    private static bool IsForCapacity(Machine machine) => machine.Replaces.Length == 0 && !machine.IsRequested;

    private static bool IsUnansweredFailure(FleetData fleet, Machine machine) =>
        machine is { Stage: MachineStage.Deleting or MachineStage.Gone, ServedUnixMs: 0, Failure.Length: > 0, IsTest: false }
        && fleet.Machines.Machines.Values.All(other => other.After != machine.Id);

    private static int ServersMade(FleetData fleet, Machine last)
    {
        int made = 0;
        Machine? machine = last;
        for (int left = last.Tries; left > 0 && machine is not null; left--)
        {
            made += machine.IsMade ? 1 : 0;
            machine = fleet.Machines.Machines.GetValueOrDefault(machine.After);
        }

        return made;
    }

    // The reasons for a need may be unchanged after an order, and an ID that the state already has would order nothing.
    private static MachineNeed AfterLastOrder(FleetData fleet, MachineNeed need) =>
        fleet.Machines.Machines.Values.Where(IsForCapacity).OrderBy(machine => machine.OrderedUnixMs).ThenBy(machine => machine.Tries)
            .LastOrDefault() is { } last
            ? need with { Id = MachineNeed.IdOf(need.Id, last.Id), After = IsUnansweredFailure(fleet, last) ? last : null }
            : need;

    private static IEnumerable<MachineNeed> Lost(FleetData fleet, CloudPlan plan, long nowUnixMs) =>
        from node in fleet.Nodes.Values
        let since = fleet.Server(node).NeedsReplacementSince ?? 0
        where since != 0 && !IsSucceeded(fleet, node, since)
        where !ReplacedServers.HasSuccessor(fleet, node)
        let isCrashed = fleet.Server(node).HasCrashed
        let isBanned = !isCrashed && fleet.Bans.IsStanding(node)
        let waitMs = Math.Max(plan.ReplaceAfter.TotalMilliseconds, isCrashed ? 0 : SelfRepairMs)
        where isBanned ? NeedsOther(fleet, plan, node, nowUnixMs) : nowUnixMs - since >= waitMs
        where !isBanned || AddressBudget.Allows(fleet, node, nowUnixMs)
        where fleet.Machines.Of(node.Name) is not { IsComing: true } || nowUnixMs - since >= SlowStartMs
        let tried = fleet.Machines.Machines.Values.Where(machine => machine.Replaces == node.Name && machine.OrderedUnixMs >= since).ToList()
        where tried.TrueForAll(machine => machine.Stage >= MachineStage.Deleting && nowUnixMs - machine.StageUnixMs >= AgainMs
            && !MayRetry(fleet, machine, nowUnixMs))
        select new MachineNeed(
            MachineNeed.IdOf("lost", node.Name, since.ToString(CultureInfo.InvariantCulture), tried.Count.ToString(CultureInfo.InvariantCulture)),
            $"to replace {node.Name}, which {(isBanned ? "is banned" : isCrashed ? "has crashed" : "fails its health checks")}")
        {
            // Somebody may repair a server of his own, and would find it locked out.
            Replaces = node.Name, Removes = MachineMembers.IsProvisioned(fleet, node), Country = CountryOf(fleet, node.Profile.Country),
        };

    private static MachineNeed? TooFew(FleetData fleet, ScaleRules? rules, long nowUnixMs)
    {
        int count = Count(fleet);
        return rules is not null && count < rules.Least && !fleet.Machines.Machines.Values.Any(machine => machine.IsComing)
            ? new MachineNeed(
                MachineNeed.IdOf("least", (nowUnixMs / 60_000).ToString(CultureInfo.InvariantCulture)),
                $"because {count} servers are serving, and the minimum is {rules.Least}")
            : null;
    }

    private static bool IsSucceeded(FleetData fleet, FleetNode node, long sinceUnixMs) =>
        fleet.Machines.Machines.Values.Any(machine => machine.Replaces == node.Name && machine.OrderedUnixMs >= sinceUnixMs && machine.ServedUnixMs != 0);

    private static bool NeedsOther(FleetData fleet, CloudPlan plan, FleetNode node, long nowUnixMs) =>
        Remedy.For(fleet.Bans.Of(node)!.Cause).Replaces && !SpareAddressPlanner.Repairs(fleet, node, nowUnixMs)
        && (fleet.Machines.Of(node.Name) is not { } machine || !IsToMove(fleet, plan, machine, node, nowUnixMs));

    // Another address on the same server takes seconds, and its users, keys and counters stay. Where one is blocked soon again, the range is.
    private static bool IsToMove(FleetData fleet, CloudPlan plan, Machine machine, FleetNode node, long nowUnixMs) =>
        machine.Stage == MachineStage.Serving && fleet.Bans.Of(node) is { State: BanState.Standing } ban
        && (plan.Find(machine.Cloud)?.HasFurtherAddresses ?? plan.Clouds.Any(cloud => cloud.HasFurtherAddresses))
        && Remedy.For(ban.Cause).MovesAddress && !SpareAddressPlanner.Repairs(fleet, node, nowUnixMs)
        && !ReplacedServers.HasSuccessor(fleet, node)
        && MonthlyBudget.WhyNotAddress(fleet.Machines, machine, nowUnixMs) is null
        && fleet.Server(node).IsStable && !fleet.Membership.Votes(node)
        && machine.Stages.Length < MachineCommands.MostStages
        && (AddressBudget.ExplainsBan(fleet, node.Address)
            || !machine.Stages.Any(stage => stage.Stage == MachineStage.Moving && nowUnixMs - stage.UnixMs < TimeSpan.MillisecondsPerDay));
}
