using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Tells the operator what a censor could block, and seems to block: pure functions.</summary>
internal static class PathReview
{
    /// <summary>The warning for a config that one rule would stop; <c>null</c> if there is no such rule.</summary>
    /// <remarks>A shared fingerprint is left out, because it implies that TCP is shared.</remarks>
    public static string? SharedRules(IEnumerable<OfferedLink> links, IReadOnlyList<string> names) =>
        BlockRule.SharedBy(links.Select(link => link.Server!), names).Where(rule => rule.Fingerprint.Length == 0).ToArray()
            is { Length: > 0 } rules
            ? $"One firewall rule against {Describe(rules).Text} would stop all users."
            : null;

    /// <summary>Notes on closed reserves, untested paths, and what all open paths share. They are no findings.</summary>
    public static IEnumerable<Advice> Notes(FleetData fleet, OfferedLink[] links)
    {
        FleetNode[] servers = [.. fleet.Nodes.Values.Where(node => fleet.Server(node).CountsAsCapacity)];
        IEnumerable<IGrouping<string, string>> closed =
            from node in servers
            let ports = links
                .Where(link => link.Server!.IsReserve && IsClosed(node, link) && !FurtherPaths.HasOwnPort(link.Server))
                .Select(link => link.Server!.PortName)
                .Distinct()
                .ToArray()
            where ports.Length > 0
            group node.Name by Words.List(ports);
        foreach (IGrouping<string, string> same in closed)
        {
            yield return new Advice(
                "closed-ports",
                $"A firewall closes {same.Key} of {Words.List([.. same])}, so subscriptions omit those reserves. "
                    + "To offer them, open the ports, also at the hosting company."
            );
        }

        if (links.Where(link => LeadsOutside(fleet, link)).Select(link => link.Server!.Host).Distinct().ToArray() is [_, ..] foreign)
        {
            yield return new Advice(
                "untested-paths",
                $"The paths through {Words.List(foreign)} are untested, because they lead outside the fleet. Try a user's link."
            );
        }

        if (SharedRules(links.Where(link => servers.Any(node => !IsClosed(node, link))), NamesOf(fleet)) is { } shared)
        {
            yield return new Advice(
                "reserves",
                links.Any(link => link.Server!.IsReserve) ? shared : $"{shared} Add reserves with 'nexaloak vpn paths add-reserves'."
            );
        }

        if (
            fleet.Nodes.Values.ToArray() is [var only]
            && links.Length > 0
            && !links.Any(link => link.Server!.HasFixedHost)
            && fleet.Names.Proxied.Length == 0
            && fleet.Ipv6.IsEmpty
            && !fleet.Bans.SparesOf(only.Name).Any()
        )
        {
            yield return new Advice(
                "second-address",
                $"One firewall rule against the address of {only.Name} would stop all users. Add a server or a spare address."
            );
        }

        bool IsClosed(FleetNode node, OfferedLink link) => link.Server!.IsClosedOn(fleet.PathsOf(node.Name));
    }

    /// <summary>Whether a path has another's address, such as a CDN's, so that the fleet cannot test it.</summary>
    public static bool LeadsOutside(FleetData fleet, OfferedLink link) =>
        link.Server is { HasFixedHost: true, Host: var host } && !fleet.Vpn.Names.Contains(host) && fleet.NodeByAddress(host) is null;

    /// <summary>The finding if at least half of the active users are on reserves; otherwise <c>null</c>.</summary>
    public static Verdict? BlockedPath(FleetData fleet, OfferedLink[] links)
    {
        var demand = ReserveDemand.In(fleet);
        OfferedLink[] used = [.. links.Where(link => link.Server!.IsReserve && UsersOf(link) > 0).DistinctBy(link => link.Inbound)];
        long moved = used.Sum(UsersOf);
        if (moved == 0)
        {
            return null;
        }

        // Different networks may block different things, so a rule is cleared only if a quarter of these users get past it.
        IEnumerable<ClientServer> ordinary = links.Select(link => link.Server!).Where(entry => !entry.IsReserve);
        BlockRule[] suspects = [.. BlockRule.SharedBy(ordinary, NamesOf(fleet)).Where(rule => 4 * UsersPassing(rule) < moved)];
        return new Verdict(
            VerdictLevel.NeedsYou,
            suspects.Length == 0
                ? Message.Of("main_path_blocked", $"The main inbounds appear to be blocked")
                : Message.Of("path_blocked", $"A censor appears to block {Describe(suspects):rules}"),
            0,
            DescribeUse(fleet, [.. used.Select(link => link.Inbound)]),
            Message.Join(" ", Remedies(suspects))
        );

        long UsersPassing(BlockRule rule) =>
            used.Where(link => BlockRule.Against(link.Server!, NamesOf(fleet)).Contains(rule)).Sum(UsersOf);

        long UsersOf(OfferedLink link) => demand.Users.GetValueOrDefault(link.Inbound);
    }

    // A user can be active on several servers, so only one server's figures are numbers of users. This takes the most affected one.
    private static Message DescribeUse(FleetData fleet, string[] reserves)
    {
        (string server, ServerPaths report) = ReserveDemand.ReportsIn(fleet).MaxBy(one => UsersOnReserves(one.Value));
        Message inbounds = Message.List([.. reserves.Where(report.ReserveUsers.ContainsKey)]);
        (long moved, long active) = (UsersOnReserves(report), report.Users);
        return Message.Of(
            "users_on_reserves",
            $"On {server:server}, {moved:count} of {active:total} active users connect through the reserve: {inbounds:inbounds}."
        );

        long UsersOnReserves(ServerPaths paths) => paths.ReserveUsers.Where(one => reserves.Contains(one.Key)).Sum(one => (long)one.Value);
    }

    private static IEnumerable<Message> Remedies(BlockRule[] suspects)
    {
        if (suspects.Any(rule => rule.Name.Length > 0))
        {
            yield return Message.Of("add_standby_name", $"Add a standby name with {Advised.AddName():add}.");
        }

        yield return Message.Of(
            "send_reserve_link",
            $"If a new user cannot open the subscription URL, first send that reserve's link from {Advised.ShowUser():show}. If users "
                + $"choose the reserve themselves, remove its \"reserve\" setting."
        );
    }

    private static string[] NamesOf(FleetData fleet) => [.. fleet.Vpn.Names.Except(fleet.Names.Retired)];

    private static Message Describe(BlockRule[] rules) =>
        rules.Select(rule => rule.ToMessage()).Aggregate((first, second) => Message.Of("either_rule", $"{first:first} or {second:second}"));
}
