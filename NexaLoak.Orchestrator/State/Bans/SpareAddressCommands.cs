using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Commands about spare addresses.</summary>
internal static class SpareAddressCommands
{
    /// <summary>Adds or removes a spare address. One that is added again is tested again.</summary>
    public static Transition Set(FleetData fleet, SetSpareAddress set, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(set.Server, out FleetNode? node))
        {
            return Transition.NotFound(fleet, ServerNameError.Explain(fleet, set.Server));
        }

        if (
            !FleetRules.IsAddress(set.Address)
            || (!set.Remove && AddressRanges.IsPublic(node.Address) && !AddressRanges.IsPublic(set.Address))
        )
        {
            return Transition.Invalid(
                fleet,
                Message.Of(
                    "not_spare_address",
                    $"'{FleetRules.ToText(set.Address):text}' is not a public IPv4 address, such as 203.0.113.9."
                )
            );
        }

        return set.Remove ? Remove(fleet, node, set.Address)
            : WhyNotAdd(fleet, node, set.Address) is { } reason ? Transition.Refused(fleet, reason)
            : Transition.Accepted(With(fleet, new SpareAddress(set.Address, node.Name, SpareState.Untested, origin.TimeUnixMs)));
    }

    /// <summary>Stores the result of a test.</summary>
    public static Transition Report(FleetData fleet, ReportSpareAddress report, CommandOrigin origin)
    {
        if (fleet.Bans.SparesOf(report.Server).FirstOrDefault(one => one.Address == report.Address) is not { } spare)
        {
            return Transition.Refused(fleet, "The server has no such spare address.");
        }

        SpareState state = report.Answers ? SpareState.Ready : SpareState.Unreachable;
        return Transition.Accepted(
            state == spare.State ? fleet : With(fleet, spare with { State = state, SinceUnixMs = origin.TimeUnixMs })
        );
    }

    /// <summary>Records a server's verified move. The address that it leaves is no spare, because users have seen it.</summary>
    /// <param name="before">The state before the move.</param>
    /// <param name="fleet">The state after it.</param>
    /// <param name="move">The server and its new address.</param>
    /// <param name="origin">The command.</param>
    public static FleetData AfterMove(FleetData before, FleetData fleet, ServerAddress move, CommandOrigin origin)
    {
        FleetNode node = before.Nodes[move.Name];
        SpareAddress? used = fleet.Bans.Spares.Values.FirstOrDefault(spare => spare.Server == node.Name && spare.State == SpareState.InUse);
        FleetData next = fleet with { Bans = fleet.Bans.WithoutSpares(spare => spare.Address == move.Address || spare == used) };
        if (fleet.Bans.SparesOf(node.Name).Any(spare => spare.Address == move.Address))
        {
            var taken = new SpareAddress(move.Address, node.Name, SpareState.InUse, origin.TimeUnixMs)
            {
                MainAddress = used?.MainAddress ?? node.Address,
                IsMainBanned = used?.IsMainBanned ?? before.Bans.Of(node) is { IsConfirmed: true },
            };
            return With(next, taken);
        }

        if (used is null || used.MainAddress != move.Address || node.Requested is not { IsOwn: true })
        {
            return next;
        }

        // The server has fallen back, because the spare has left its interface. It returns there once the spare passes its test.
        bool isUsable = before.Bans.Of(node) is null && next.NodeByAddress(used.Address) is null;
        next = isUsable ? With(next, new SpareAddress(used.Address, node.Name, SpareState.Unreachable, origin.TimeUnixMs)) : next;
        return used.IsMainBanned ? BanCommands.Settle(next, new SettleBan { Name = node.Name, IsBanned = true }, origin).Fleet : next;
    }

    private static Transition Remove(FleetData fleet, FleetNode node, string address) =>
        fleet.Bans.Spares.GetValueOrDefault(address)?.Server == node.Name
            ? Transition.Accepted(fleet with { Bans = fleet.Bans.WithoutSpares(spare => spare.Address == address) })
            : Transition.NotFound(
                fleet,
                $"{address} is not a spare address of {node.Name}. 'nexaloak servers address spare list' shows all."
            );

    private static Message? WhyNotAdd(FleetData fleet, FleetNode node, string address)
    {
        if (!fleet.Server(node).HasPublicAddress)
        {
            return $"{node.Name} is reached through relays, so it has no public address that a spare could replace.";
        }

        SpareAddress? known = fleet.Bans.Spares.GetValueOrDefault(address);
        if ((fleet.NodeByAddress(address)?.Name ?? (known?.Server == node.Name ? null : known?.Server)) is { } owner)
        {
            return Message.Of("spare_address_taken", $"{owner:server} already has {address:address}. Name an address that is not in use.");
        }

        bool isFull =
            fleet.Bans.SparesOf(node.Name).Count() >= SpareAddress.MaxPerServer || fleet.Bans.Spares.Count >= SpareAddress.MaxPerFleet;
        if (known is null && isFull)
        {
            return $"The limit is {SpareAddress.MaxPerServer} spare addresses per server, and {SpareAddress.MaxPerFleet} per fleet.";
        }

        return null;
    }

    private static FleetData With(FleetData fleet, SpareAddress spare) =>
        fleet with
        {
            Bans = fleet.Bans with { Spares = fleet.Bans.Spares.SetItem(spare.Address, spare) },
        };
}
