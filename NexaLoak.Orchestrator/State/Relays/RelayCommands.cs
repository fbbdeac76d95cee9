using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>Commands about servers that are reached through others.</summary>
internal static class RelayCommands
{
    private const int SecretBytes = 32;

    /// <summary>An operator has a server lead others' users on, or no longer.</summary>
    public static Transition Offer(FleetData fleet, OfferRelaying offer) =>
        !fleet.Nodes.TryGetValue(offer.Name, out FleetNode? node)
            ? Transition.NotFound(fleet, ServerNameError.Explain(fleet, offer.Name))
        : node.IsEntry && !offer.IsOver ? Transition.Refused(fleet, $"{node.Name} is an entry server, which already forwards to all exits.")
        : node.IsBehindNat && !offer.IsOver
            ? Transition.Refused(fleet, $"{node.Name} is behind NAT, so it cannot be a relay. Choose a server with a public address.")
        : Transition.Accepted(With(fleet, relays => relays with { Entries = offer.IsOver ? relays.Entries.Remove(node.Name) : relays.Entries.Add(node.Name) }));

    /// <summary>A server says that it can't be reached from outside.</summary>
    public static Transition Seek(FleetData fleet, SeekRelays wish, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        string? refusal =
            fleet.Membership.Votes(node) ? $"{node.Name} is a voter, so it must be reachable by the other servers."
            : node.IsEntry ? $"{node.Name} is an entry server, so users must be able to connect to it."
            : fleet.Relays.Entries.Contains(node.Name)
                ? $"{node.Name} is a relay for other servers. Run 'nexaloak servers relays disable {node.Name}' first."
            : wish.Through.Length > 0 && !FleetRules.IsAddress(wish.Through) ? "The relay's address is not an IPv4 address."
            : wish.Ports.Count > FleetLimits.RelayedPorts || !wish.Ports.All(FleetRules.IsPort)
                ? $"A server can have at most {FleetLimits.RelayedPorts} additional relayed ports, each from 1 to 65535."
            : null;
        if (refusal is not null)
        {
            return Transition.Refused(fleet, refusal);
        }

        FleetData next = node.IsBehindNat ? fleet : NodeCommands.Move(fleet, node with { IsBehindNat = true, Address = PrivateAddress.Of(node.RaftId) }, origin);
        return Transition.Accepted(With(next, relays => relays with { Wishes = relays.Wishes.SetItem(node.Name, RelayWish.From(wish)) }));
    }

    /// <summary>An operator takes that back. Relays to it end, for they lead to another address.</summary>
    public static Transition Reveal(FleetData fleet, ReachDirectly direct, CommandOrigin origin)
    {
        string? refusal = !fleet.Nodes.TryGetValue(direct.Name, out FleetNode? node) ? ServerNameError.Explain(fleet, direct.Name).Text
            : !node.IsBehindNat ? $"{node.Name} is not behind NAT: users reach it at {node.Address}."
            : !FleetRules.IsAddress(direct.Address) ? $"The address of {node.Name} is not an IPv4 address, such as 203.0.113.7."
            : fleet.NodeByAddress(direct.Address) is { } neighbour && neighbour != node ? $"{direct.Address} is the address of {neighbour.Name}."
            : null;
        if (refusal is not null)
        {
            return node is null ? Transition.NotFound(fleet, refusal)
                : FleetRules.IsAddress(direct.Address) ? Transition.Refused(fleet, refusal)
                : Transition.Invalid(fleet, refusal);
        }

        FleetNode moved = node! with { IsBehindNat = false, Address = direct.Address, RaftAddress = node.RaftAddress.Replace(node.Address, direct.Address, StringComparison.Ordinal) };
        return Transition.Accepted(With(NodeCommands.Move(fleet, moved, origin), relays => relays with { Wishes = relays.Wishes.Remove(moved.Name) }));
    }

    /// <summary>The leader makes a relay.</summary>
    public static Transition Open(FleetData fleet, OpenRelay open, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(open.Entry, out FleetNode? entry) || !fleet.Nodes.TryGetValue(open.Exit, out FleetNode? exit) || entry == exit || entry.IsBehindNat)
        {
            return Transition.Refused(fleet, "A relay path needs two different servers, and the relay must be publicly reachable.");
        }

        if (open.Secret.Length != SecretBytes || fleet.Relays.Relays.Count >= FleetLimits.Relays || fleet.Relays.To(exit.Name).Any(relay => relay.Entry == entry.Name))
        {
            return Transition.Refused(fleet,
                $"The secret is not {SecretBytes} bytes long, the relay path already exists, or the limit of {FleetLimits.Relays} relay "
                    + "paths is reached.");
        }

        IReadOnlyList<int> targets = TargetsOf(fleet, exit);
        IReadOnlyList<int> free = PortTable.Free(fleet.Relays, entry.Name, (int)Math.Min(open.Wish, int.MaxValue), targets.Count + (exit.IsBehindNat ? 1 : 0));
        if (free.Count < targets.Count + (exit.IsBehindNat ? 1 : 0))
        {
            return Transition.Refused(fleet, $"{entry.Name} has no free port left from {PortTable.First} to {PortTable.Last}.");
        }

        var relay = new Relay
        {
            Number = fleet.Relays.Made + 1,
            Entry = entry.Name,
            Exit = exit.Name,
            EntryAddress = entry.Address,
            ExitAddress = exit.Address,
            IsReverse = exit.IsBehindNat,
            Ports = [.. targets.Select((target, number) => new RelayPort(target, free[number]))],
            JoinPort = exit.IsBehindNat ? free[^1] : 0,
            Secret = open.Secret,
            SinceUnixMs = origin.TimeUnixMs,
        };
        return Transition.Accepted(With(fleet, relays => relays with { Made = relay.Number, Relays = relays.Relays.Add(relay.Number, relay) }));
    }

    /// <summary>A server tells what became of a relay. One that does not vote speaks of its own only.</summary>
    public static Transition Report(FleetData fleet, ReportRelay report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node || !fleet.Relays.Relays.TryGetValue(report.Number, out Relay? relay)
            || !(fleet.Membership.Votes(node) || relay.Entry == node.Name || relay.Exit == node.Name))
        {
            return Transition.Refused(fleet, "There is no such relay, or the reporting server may not report on it.");
        }

        if (!Enum.IsDefined(report.State) || !FleetRules.IsText(report.Trouble))
        {
            return Transition.Refused(fleet, "The report has an unknown state, or a text that is too long.");
        }

        if (report.Taken != 0)
        {
            return Transition.Accepted(relay.EntryPorts.Contains((int)Math.Min(report.Taken, int.MaxValue)) ? Replace(fleet, relay, (int)report.Taken, origin) : fleet);
        }

        Relay next = relay with { State = report.State, Trouble = report.Trouble, SinceUnixMs = relay.State == report.State ? relay.SinceUnixMs : origin.TimeUnixMs };
        return Transition.Accepted(next == relay ? fleet : Set(fleet, next));
    }

    /// <summary>The leader ends a relay.</summary>
    public static Transition Close(FleetData fleet, CloseRelay close) => !fleet.Relays.Relays.ContainsKey(close.Number)
        ? Transition.Refused(fleet, "There is no such relay.")
        : Transition.Accepted(With(fleet, relays => relays with { Relays = relays.Relays.Remove(close.Number) }));

    /// <summary>The ports of a server that others lead to; that of its VPN service first. Whoever can be reached has no need of others for the rest.</summary>
    public static IReadOnlyList<int> TargetsOf(FleetData fleet, FleetNode exit) =>
        [exit.ServicePort, .. exit.IsBehindNat ? fleet.Relays.Wishes.GetValueOrDefault(exit.Name, RelayWish.None).Ports.Where(port => port != exit.ServicePort).Distinct() : []];

    // Behind the one that somebody else has: else two that are taken would come up in turn for ever.
    private static FleetData Replace(FleetData fleet, Relay relay, int taken, CommandOrigin origin)
    {
        if (PortTable.Free(fleet.Relays, relay.Entry, taken + 1, count: 1) is not [int free])
        {
            return Set(fleet, relay with { State = RelayState.Shut, Trouble = $"{relay.Entry} has no free port any more.", SinceUnixMs = origin.TimeUnixMs });
        }

        return Set(fleet, relay with
        {
            Ports = [.. relay.Ports.Select(port => port.Public == taken ? port with { Public = free } : port)],
            JoinPort = relay.JoinPort == taken ? free : relay.JoinPort,
            State = RelayState.Made,
            Trouble = "",
            SinceUnixMs = origin.TimeUnixMs,
        });
    }

    private static FleetData Set(FleetData fleet, Relay relay) => With(fleet, relays => relays with { Relays = relays.Relays.SetItem(relay.Number, relay) });

    private static FleetData With(FleetData fleet, Func<FleetRelays, FleetRelays> change) => fleet with { Relays = change(fleet.Relays) };
}
