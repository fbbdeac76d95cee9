using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>The commands about countries, and about who is sent where.</summary>
internal static class PoolCommands
{
    /// <summary>An operator gives a country a name, or changes how its servers are dealt with.</summary>
    public static Transition Save(FleetData fleet, SavePool save)
    {
        FleetPools pools = fleet.Pools;
        Pool? before = pools.Pools.GetValueOrDefault(save.Country);
        if (WhyInvalid(save) is { } error)
        {
            return Transition.Invalid(fleet, error);
        }

        if (WhyNot(fleet, save, before) is { } refusal)
        {
            return Transition.Refused(fleet, refusal);
        }

        var pool = Pool.From(save);
        FleetNames names = before is not null && before.Name != pool.Name ? Retire(fleet.Names, before.Name) : fleet.Names;
        return Transition.Accepted(fleet with
        {
            Pools = pools with { Pools = pools.Pools.SetItem(pool.Country, pool) },
            Names = pool.Name.Length == 0 ? names : names with { Served = names.Served.Add(pool.Name), Retiring = names.Retiring.Remove(pool.Name) },
        });
    }

    /// <summary>An operator gives a country up: its name is retired, and its servers stay.</summary>
    public static Transition Remove(FleetData fleet, RemovePool remove) => !fleet.Pools.Pools.TryGetValue(remove.Country, out Pool? pool)
        ? Transition.NotFound(fleet, $"The fleet has no DNS name for {FleetRules.ToText(remove.Country)}. "
            + $"'nexaloak dns countries' lists all.")
        : Transition.Accepted(fleet with { Pools = fleet.Pools with { Pools = fleet.Pools.Pools.Remove(pool.Country) }, Names = Retire(fleet.Names, pool.Name) });

    /// <summary>Chooses a server for a user, and counts him there.</summary>
    public static Transition Assign(FleetData fleet, AssignServer assign, CommandOrigin origin)
    {
        FleetData shown = Disclosure.ToUser(fleet, assign.User);
        FleetNode[] candidates =
            [.. shown.Nodes.Values.Where(node => FleetPools.IsIn(fleet, node, assign.Country) && IsOpen(fleet, node, assign))];
        if (candidates.Length == 0)
        {
            return Transition.Refused(fleet, assign.Country.Length == 0
                ? "No server is available at the moment."
                : $"No server in {FleetRules.ToText(assign.Country)} is available at the moment.");
        }

        // A user's earlier assignment does not count against a new one.
        FleetData others = fleet with { Pools = fleet.Pools with { Reserved = fleet.Pools.Reserved.Sweep(origin.TimeUnixMs).Without(assign.User) } };
        string chosen = Chooser.Rank(others, candidates, Chooser.ForUsers(fleet, assign.Country), assign.Draw, origin.TimeUnixMs)[0].Name;
        return new Transition(fleet with { Pools = others.Pools.Reserve(assign.User, chosen, origin.TimeUnixMs) }, new CommandReply { Accepted = true, Server = chosen });
    }

    // Banned in one country is not banned in the next, and the other way round. Versions without the kind of command named here choose nobody who is only reached through others.
    private static bool IsOpen(FleetData fleet, FleetNode node, AssignServer assign) =>
        fleet.Server(node).Works && fleet.Bans.Between(assign.Network, assign.NetworkCountry, node) is var obstacle
        && (obstacle == ReachClass.Ok || (!fleet.Bans.IsStanding(node) && obstacle == ReachClass.Unknown)
            || (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReachDirectly) && fleet.Relays.OpenTo(node).Any()));

    private static string? WhyInvalid(SavePool save) =>
        save.Country.Length > 0 && !CountryCodes.IsCode(save.Country) ? "A country code must be two letters, such as de."
        : save.Country.Length == 0 && (save.Name.Length > 0 || save.Least > 0 || save.Most > 0 || save.ForUsers)
            ? "A DNS name and server limits can only be set for a country, not for the whole fleet."
        : save.Country.Length > 0 && !DomainName.IsValid(save.Name) ? "A country's name must be a domain name in lower case."
        : save.ForUsers && save.Least > 0
            ? "A name for a country's users publishes servers in any country, so it cannot have a minimum number of servers."
        : !Enum.IsDefined(save.Strategy) ? "This version does not support the strategy."
        : save.Least > FleetLimits.Nodes || save.Most > FleetLimits.Nodes || (save.Most > 0 && save.Least > save.Most)
            ? "The minimum number of servers must not exceed the maximum."
        : null;

    private static string? WhyNot(FleetData fleet, SavePool save, Pool? before) =>
        before is null && fleet.Pools.Pools.Count >= FleetLimits.Pools ? $"The fleet has names for {FleetLimits.Pools} countries, which is the limit."
        : save.Name.Length > 0 && fleet.Pools.Named(save.Name) is { } other && other.Country != save.Country
            ? $"{save.Name} is already the DNS name of {other.Country}. Choose another name."
        : save.Name.Length > 0 && fleet.Names.Served.Contains(save.Name) && before?.Name != save.Name
            ? $"{save.Name} already publishes the whole fleet. Give the country another name."
        : null;

    private static FleetNames Retire(FleetNames names, string name) => name.Length == 0 ? names : names.Retire(name);
}
