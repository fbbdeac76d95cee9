using System.Collections.Immutable;
using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>Commands about single servers that the fleet rents.</summary>
internal static class MachineCommands
{
    /// <summary>A server with so many stages gets no further address.</summary>
    public const int MostStages = 32;

    private const int IdDigits = 16;
    private const int MostBurned = 1_000;
    private const long BurnedMs = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary>One more server is wanted.</summary>
    public static Transition Order(FleetData fleet, OrderMachine order, CommandOrigin origin, bool isTest = false)
    {
        FleetMachines machines = fleet.Machines;
        if (machines.Machines.ContainsKey(order.Id))
        {
            return Transition.Accepted(fleet);
        }

        MachinePrice? price = MonthlyBudget.IsItemized(fleet) ? MachinePrice.From(order.Price) : null;
        bool isSound = order.Id.Length == IdDigits && order.Id.All(char.IsAsciiHexDigitLower)
            && CloudCommands.IsCloud(order.Cloud) && CloudCommands.IsRegion(order.Region) && order.MonthlyCents <= MachinePrice.MaxCents
            && (order.Replaces.Length == 0 || FleetRules.IsName(order.Replaces)) && FleetRules.IsText(order.After) && FleetRules.IsText(order.Cause);
        bool hasOffer = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PauseOrders);
        if (!isSound || price is { IsValid: false } || (hasOffer && !(FleetRules.IsText(order.Size) && FleetRules.IsText(order.Image))))
        {
            return Transition.Refused(fleet, "The order's id, place, price or text is malformed.");
        }

        if (MachineGates.WhyNotOrder(fleet, order, origin.TimeUnixMs) is { } refusal)
        {
            return Transition.Refused(fleet, refusal);
        }

        var machine = new Machine
        {
            Id = order.Id,
            Name = FreeName(fleet, order.Cloud, isTest ? TestServers.NameSuffix : ""),
            Cloud = order.Cloud,
            Region = order.Region,
            Size = hasOffer ? order.Size : "",
            Image = hasOffer ? order.Image : "",
            MonthlyCents = (long)order.MonthlyCents,
            Price = price,
            IsTest = isTest,
            Replaces = order.Replaces,
            Inherited = LocationInheritance.From(fleet, fleet.Nodes.GetValueOrDefault(order.Replaces), order.Cloud, order.Region),
            Removes = order.Removes,
            Tries = (machines.Machines.GetValueOrDefault(order.After)?.Tries ?? 0) + 1,
            After = order.After,
            KeepsCloud = order.KeepsCloud && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DiagnoseBan),
            KeepsRegion = order.KeepsRegion && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DiagnoseBan),
            Cause = order.Cause,
            Stages = [new StageTime(MachineStage.Ordered, origin.TimeUnixMs)],
        };
        FleetMachines kept = machines with { Machines = machines.Machines.RemoveRange(machines.Machines.Values.Where(IsForgotten).Select(old => old.Id)) };
        return Transition.Accepted((fleet with { Machines = kept.With(machine) })
            .WithIncident(IncidentKind.Rented, origin.TimeUnixMs, machine.Name, "", FleetRules.ToText($"in {machine.Place}, {machine.Cause}")));

        // That a lost server has had a successor is remembered for as long as it is registered: it shall not get one each day.
        bool IsForgotten(Machine old) => !old.IsStanding && origin.TimeUnixMs - old.StageUnixMs > TimeSpan.MillisecondsPerDay
            && (old.ServedUnixMs == 0 || !fleet.Nodes.ContainsKey(old.Replaces));
    }

    /// <summary>Orders a server that replaces one particular member.</summary>
    public static Transition OrderSuccessor(FleetData fleet, OrderSuccessor successor, CommandOrigin origin)
    {
        if (successor.Order is not { } order || fleet.NodeByRaftId(successor.ReplacesId)?.Name != order.Replaces)
        {
            return Transition.Refused(fleet, "The server to replace has left the fleet. 'nexaloak status' lists all servers.");
        }

        Transition ordered = Order(fleet, order, origin);
        FleetMachines machines = ordered.Fleet.Machines;
        return !ordered.Reply.Accepted || fleet.Machines.Machines.ContainsKey(order.Id) ? ordered : Transition.Accepted(ordered.Fleet with
        {
            Machines = machines.With(machines.Machines[order.Id] with { ReplacesId = successor.ReplacesId }),
        });
    }

    /// <summary>Records which entry of the cloud config lists a server.</summary>
    public static Transition Locate(FleetData fleet, LocateMachine at) =>
        fleet.Machines.Machines.TryGetValue(at.Id, out Machine? machine) && CloudCommands.IsCloud(at.Cloud) && FleetRules.IsName(at.Account)
            ? Transition.Accepted(fleet with { Machines = fleet.Machines.With(machine with { Cloud = at.Cloud, Account = at.Account }) })
            : Transition.Refused(fleet, "The order is unknown, or the provider or its fingerprint is malformed.");

    /// <summary>The leader tells what became of a stage.</summary>
    public static Transition Step(FleetData fleet, StepMachine step, CommandOrigin origin)
    {
        if (!fleet.Machines.Machines.TryGetValue(step.Id, out Machine? machine) || machine.Stage != step.From || !MayFollow(machine, step.To))
        {
            return Transition.Refused(fleet, "The managed server is unknown, or has moved to another stage.");
        }

        bool isSound = step.MachineId.Length <= FleetLimits.ObserverLength
            && new[] { step.MachineId, step.Note, step.Quality, step.Failure }.All(FleetRules.IsText)
            && (step.Address.Length == 0 || (FleetRules.IsAddress(step.Address) && (fleet.NodeByAddress(step.Address)?.Name ?? machine.Name) == machine.Name));
        if (!isSound)
        {
            return Transition.Refused(fleet,
                "The update of a managed server has a text that is too long, or an address that another server has.");
        }

        if ((machine.Stage, step.To) is (MachineStage.Serving, MachineStage.Moving)
            && MonthlyBudget.WhyNotAddress(fleet.Machines, machine, origin.TimeUnixMs) is { } overBudget)
        {
            return Transition.Refused(fleet, overBudget);
        }

        bool isNext = step.Address.Length > 0 && machine.Stage == MachineStage.Moving;
        Machine next = machine with
        {
            Stages = step.To == machine.Stage ? machine.Stages : machine.Stages.Add(new StageTime(step.To, origin.TimeUnixMs)),
            MachineId = Newer(step.MachineId, machine.MachineId),
            Address = isNext ? machine.Address : Newer(step.Address, machine.Address),
            NextAddress = isNext ? step.Address : step.To == MachineStage.Moving || machine.IsTest ? machine.NextAddress : "",
            Note = step.Note,
            Quality = Newer(step.Quality, machine.Quality),
            Failure = Newer(step.Failure, machine.Failure),
        };
        FleetData changed = fleet with { Machines = fleet.Machines.With(next) };
        if (isNext && MonthlyBudget.IsItemized(fleet))
        {
            FleetCosts costs = changed.Machines.Costs.With(TrackedAddress.For(next, step.Address));
            changed = changed with { Machines = changed.Machines with { Costs = costs } };
        }

        if (step.IsBurned)
        {
            changed = Burn(changed, next.Name, next.Address, origin.TimeUnixMs);
        }

        return Transition.Accepted((machine.Stage, step.To) switch
        {
            (MachineStage.Deleting, MachineStage.Deleting) => changed,
            (_, MachineStage.Deleting) => TakeLeave(changed, next, origin),
            (_, MachineStage.Gone) => changed.WithIncident(IncidentKind.Returned, origin.TimeUnixMs, next.Name, next.Address, next.Failure),
            _ => changed,
        });
    }

    /// <summary>A server takes its rented address unverified, as it does until the fleet has activated <see cref="MoveServers"/>.</summary>
    public static Transition TakeAddress(FleetData fleet, string address, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node || fleet.Machines.Of(node.Name) is not { Stage: MachineStage.Moving } machine
            || address.Length == 0 || machine.NextAddress != address || fleet.NodeByAddress(address) is not null)
        {
            return Transition.Refused(fleet, "The fleet has provisioned no such address for this server.");
        }

        return Transition.Accepted(NodeCommands.Move(AfterMove(fleet, node, address, origin), node with { Address = address }, origin));
    }

    /// <summary>Records the new address of a provisioned server. One that the fleet has rented for it has to be tested.</summary>
    public static FleetData AfterMove(FleetData fleet, FleetNode node, string address, CommandOrigin origin)
    {
        Machine moved = fleet.Machines.Of(node.Name)! with { Address = address };
        if (moved.Stage == MachineStage.Moving && moved.NextAddress == address)
        {
            var joined = new StageTime(MachineStage.Joined, origin.TimeUnixMs);
            moved = moved with { NextAddress = "", Note = "", Stages = moved.Stages.Add(joined) };
        }

        return fleet with { Machines = fleet.Machines.With(moved) };
    }

    /// <summary>Remembers any server's blocked address. Without effect until all nodes know rented servers.</summary>
    public static FleetData Burn(FleetData fleet, string node, string address, long timeUnixMs)
    {
        if (!CommandKinds.IsAgreed(fleet, Command.KindOneofCase.OrderMachine) || address.Length == 0)
        {
            return fleet;
        }

        FleetMachines machines = fleet.Machines;
        ImmutableSortedDictionary<string, BurnedAddress> burned = machines.Burned;
        burned = burned.RemoveRange(burned.Where(old => timeUnixMs - old.Value.TimeUnixMs > BurnedMs).Select(old => old.Key));
        if (burned.Count >= MostBurned && !burned.ContainsKey(address))
        {
            burned = burned.Remove(burned.MinBy(old => old.Value.TimeUnixMs).Key);
        }

        Machine? machine = machines.Of(node);
        bool isUnexplained = !AddressBudget.ExplainsBan(fleet, address);
        FleetMachines next = machines with { Burned = burned.SetItem(address, new BurnedAddress(timeUnixMs, machine?.Place ?? "")) };
        return fleet with
        {
            Machines = machine is not null && isUnexplained ? next.With(machine with { BannedUnixMs = timeUnixMs }) : next,
        };
    }

    /// <summary>A server has left the fleet: if it is a rented one, it is given back.</summary>
    public static FleetMachines Release(FleetMachines machines, string node, long timeUnixMs)
    {
        FleetMachines next = machines with { Loads = machines.Loads.Remove(node) };
        return machines.Of(node) is { Stage: not MachineStage.Deleting } machine
            ? next.With(machine with { Stages = machine.Stages.Add(new StageTime(MachineStage.Deleting, timeUnixMs)), Note = "" })
            : next;
    }

    private static bool MayFollow(Machine machine, MachineStage next) => (machine.Stage, next) switch
    {
        (MachineStage.Gone, _) or (_, MachineStage.Unspecified) or (_, > MachineStage.Gone) => false,
        _ when machine.IsTest && TestServers.MayFollow(machine.Stage, next) is { } isAllowed => isAllowed,
        (var now, var same) when now == same => true,
        (_, MachineStage.Deleting) or (MachineStage.Ordered or MachineStage.Deleting, MachineStage.Gone) => true,
        (MachineStage.Deleting, _) or (_, MachineStage.Gone) => false,
        (MachineStage.Serving, MachineStage.Moving) => machine.Stages.Length < MostStages,
        (MachineStage.Moving, MachineStage.Serving) => true,
        (var now, var later) => later > now && later <= MachineStage.Serving,
    };

    private static FleetData TakeLeave(FleetData fleet, Machine machine, CommandOrigin origin) => fleet.Nodes.ContainsKey(machine.Name)
        ? LeaveCommands.Remove(fleet, new RemoveNode { Name = machine.Name, DueUnixMs = origin.TimeUnixMs }, origin).Fleet
        : fleet;

    private static string Newer(string told, string known) => told.Length > 0 ? told : known;

    private static string FreeName(FleetData fleet, string cloud, string suffix)
    {
        for (int number = 1; ; number++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"{cloud}-{number}{suffix}");
            if (!fleet.Nodes.ContainsKey(name) && fleet.Machines.Machines.Values.All(machine => machine.Name != name))
            {
                return name;
            }
        }
    }
}
