using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds the blocks of servers and of whole networks, each with its cause and remedy.</summary>
internal static class BanFindings
{
    // A new address may take several orders, and their tests may wait for an observer's quota.
    private const long LimitMs = 2 * 3_600_000;

    /// <summary>The findings for standing bans, for bans that are held back, and for networks.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        List<(FleetNode Node, Ban Ban)> bans =
        [
            .. from node in fleet.Nodes.Values
            let ban = fleet.Bans.Of(node)
            where ban is not null && !SpareAddressPlanner.Repairs(fleet, node, nowUnixMs) && !IsRenewedWeekly(fleet, node)
            select (node, ban),
        ];
        IReadOnlyList<NetworkDiagnosis> networks = Diagnosis.Of(fleet, nowUnixMs);
        return
        [
            .. bans.Where(one => one.Ban.State == BanState.Standing)
                .GroupBy(one => (one.Ban.Cause, one.Ban.Networks.IsEmpty, IsHandled: IsHandled(fleet, one.Node, one.Ban, nowUnixMs)))
                .Select(group => Banned(fleet, [.. group], group.Key.IsHandled, nowUnixMs)
                    .As(FindingKind.Independent, group.Select(one => one.Node.Name))),
            .. bans.Where(one => one.Ban.State == BanState.Held)
                .GroupBy(one => (one.Ban.Cause, one.Ban.HeldBecause))
                .Select(group => Held(fleet, [.. group], nowUnixMs)),
            .. networks
                .Where(network => network.Outage != BlockCause.None)
                .GroupBy(network => network.Outage)
                .Select(group => Isolated(group.Key, [.. group], networks, nowUnixMs)),
            .. Unbanned(fleet, networks, nowUnixMs),
            .. Unconfirmed(fleet, networks, nowUnixMs),
            .. OfFewUsers(fleet, networks),
            .. SpareAddressFindings.Of(fleet, nowUnixMs),
        ];
    }

    /// <summary>Names the banned servers that keep their AAAA records; empty if none does.</summary>
    public static Message DescribeIpv6(FleetData fleet, IEnumerable<FleetNode> banned)
    {
        string[] kept =
        [
            .. from node in banned
            where fleet.Ipv6.ContainsKey(node.Name) && fleet.Server(node).Works && !Disclosure.IsPrivate(fleet, node)
            where Ipv6Probes.StateOf(fleet, node.Name) != ServiceState.Down
            select node.Name,
        ];
        return kept.Length == 0 ? "" : Message.Of("ipv6_stays",
            $"The ban concerns only IPv4: DNS keeps the IPv6 {(kept.Length == 1 ? "address" : "addresses")} of "
            + $"{Message.List(kept):servers}, which the censor may have missed.");
    }

    private static Message DescribeDns(FleetData fleet, FleetNode[] banned, bool isManual)
    {
        if (banned.All(node => Disclosure.IsPrivate(fleet, node)))
        {
            return isManual ? "" : ContainmentReview.UsersMove;
        }

        ILookup<bool, FleetNode> stays =
            banned.ToLookup(node => fleet.Domain.Frozen.Length > 0 && fleet.Published.ContainsKey(node.Address));
        string[] kept = [.. stays[true].Select(node => node.Name)];
        string[] removed = [.. stays[false].Select(node => node.Name)];
        bool isOne = removed.Length == 1;
        return Message.Join(" ",
            kept.Length == 0 ? "" : Message.Of("stays_in_dns",
                $"{Message.List(kept):servers} {(kept.Length == 1 ? "stays" : "stay")} in DNS: {fleet.Domain.Frozen:reason}"),
            removed.Length == 0 || isManual ? "" : Message.Of("removed_while_banned",
                $"{Message.List(removed):servers} {(isOne ? "is" : "are")} removed from DNS until {(isOne ? "it is" : "they are")} "
                + $"reachable again, or you clear the ban."),
            DescribeIpv6(fleet, stays[false]));
    }

    // The finding for the quarantine says so. The usual advice would buy the leaker another address.
    private static bool IsRenewedWeekly(FleetData fleet, FleetNode node) =>
        fleet is { Containment: { IsOn: true, QuarantinedUsers: > 0 }, Machines.Limits: not null }
        && node.Name == fleet.Containment.QuarantineServer;

    private static string WhyNotReplaced(FleetData fleet, FleetNode node, long nowUnixMs) =>
        fleet.Machines.Limits is null ? "" : MachineGates.WhyNotOrder(fleet, new OrderMachine { Replaces = node.Name }, nowUnixMs) ?? "";

    private static bool IsHandled(FleetData fleet, FleetNode node, Ban ban, long nowUnixMs) =>
        fleet.Server(node).RunsEngine
        && Remedy.For(ban.Cause).Replaces
        && (EntryChoice.For(fleet, node).Any() || BanRepairs.IsCovered(fleet, node, nowUnixMs));

    private static Verdict Banned(FleetData fleet, List<(FleetNode Node, Ban Ban)> servers, bool isHandled, long nowUnixMs)
    {
        Message names = Message.List([.. servers.Select(server => server.Node.Name)]);
        bool isOne = servers.Count == 1;
        Remedy remedy = Remedy.For(servers[0].Ban.Cause);
        bool isManual = servers[0].Ban is { IsConfirmed: true, Networks.IsEmpty: true };
        string[] relayed = [.. servers.Where(server => fleet.Relays.OpenTo(server.Node).Any()).Select(server => server.Node.Name)];
        Message meanwhile =
            !isHandled ? WhyNotReplaced(fleet, servers[0].Node, nowUnixMs)
            : relayed.Length > 0 ? Message.Of("reached_by_relays", $"Users reach {Message.List(relayed):servers} through relays.")
            : servers.TrueForAll(server => ReplacedServers.HasSuccessor(fleet, server.Node)) ?
                Message.Of("replacement_serves", $"A replacement serves the users.")
            : Message.Of("seeking_remedy", $"Meanwhile the fleet looks for a relay, another address or a replacement server.");
        var finding = new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("servers_banned", $"{names:servers} {(isOne ? "is" : "are")} banned: {Describe(servers):ban}"),
            servers.Min(server => server.Ban.SinceUnixMs),
            Message.Join(" ",
                isManual ? Message.Of("removed_until_cleared", $"No observer reports this ban, so it lasts until you clear it.") : "",
                DescribeDns(fleet, [.. servers.Select(server => server.Node)], isManual), meanwhile),
            servers.TrueForAll(server => fleet.Server(server.Node).Role == ServerRole.Entry)
                    ? Message.Of("add_entry", $"Add another entry server with {Advised.JoinEntryServer():join}.")
                : isManual ? remedy.Advice
                : Advice(remedy)
        );
        bool isRepaired = servers.TrueForAll(one => relayed.Contains(one.Node.Name) || ReplacedServers.HasSuccessor(fleet, one.Node));
        return isHandled && isRepaired
            ? Verdict.Notice(finding.Problem, finding.SinceUnixMs, finding.Action,
                Message.Of("remove_if_unneeded", $"If you no longer need a banned server, run {Advised.RemoveServer():remove}."))
            : finding.WaitIf(isHandled, nowUnixMs);
    }

    private static Verdict Held(FleetData fleet, List<(FleetNode Node, Ban Ban)> servers, long nowUnixMs)
    {
        (FleetNode first, Ban ban) = servers[0];
        Message names = Message.List([.. servers.Select(server => server.Node.Name)]);
        (bool isOne, string name) = (servers.Count == 1, servers.Count == 1 ? first.Name : "NAME");
        Remedy remedy = Remedy.For(ban.Cause);
        bool isHandled = remedy.Replaces && BanRepairs.IsUnderWay(fleet, first) && BanRepairs.IsCovered(fleet, first, nowUnixMs);
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("ban_suspected", $"{names:servers} {(isOne ? "looks" : "look")} banned: {Describe(servers):ban}"),
            servers.Min(server => server.Ban.SinceUnixMs),
            Message.Join(" ", Message.Of("stays_in_dns", $"{names:servers} {(isOne ? "stays" : "stay")} in DNS: {ban.HeldBecause:reason}"),
                isHandled ? Message.Of("tests_address_first", $"The fleet tests a new address first.") : ""),
            Message.Join(" ",
                    Message.Of("test_from_inside",
                        $"Test {names:servers} from inside the country. Then run {Advised.ConfirmBan(name):confirm} or "
                            + $"{Advised.ClearBan(name):clear}."),
                    Advice(remedy)),
            FindingCodes.BanSuspected
        ).WaitIf(isHandled, nowUnixMs);
    }

    private static Verdict Isolated(BlockCause cause, NetworkDiagnosis[] isolated, IReadOnlyList<NetworkDiagnosis> all, long nowUnixMs)
    {
        Observer[] blind = [.. isolated.SelectMany(network => network.Observers).Where(observer => observer.BlindSinceUnixMs > 0)];
        string[] places = [.. blind.Select(observer => observer.Place).Distinct()];
        bool isLocal =
            cause == BlockCause.Shutdown
            && all.Any(network => network.IsCurrent && network.Observers.Any(observer => observer.Source != Observer.Connections));
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("network_isolated", $"{Message.List(places):networks} {(places.Length == 1 ? "reaches" : "reach")} nothing abroad"),
            blind.Min(observer => observer.BlindSinceUnixMs),
            Message.Of("may_be_shutdown", $"This may be an internet shutdown, so DNS stays unchanged and no server is ordered."),
            Advice(Remedy.For(cause)),
            FindingCodes.NetworkIsolated
        ).WaitIf(isLocal, nowUnixMs);
    }

    // Blocks that no ban shows: those of a name or port, and of all servers in a network with few users.
    private static IEnumerable<Verdict> Unbanned(FleetData fleet, IEnumerable<NetworkDiagnosis> networks, long nowUnixMs) =>
        from network in networks
        where network.IsCurrent
        from server in network.Servers
        let node = fleet.Nodes[server.Key]
        where server.Value.IsBlocked && Diagnosis.IsTested(fleet, node) && !fleet.Machines.IsTested(node.Name)
        where !Remedy.For(server.Value.Cause).Bans || (network.IsCutOff && fleet.Bans.Of(node) is null)
        group (Node: node, network.Network, server.Value.Reach) by server.Value.Cause into blocked
        let places = Message.List([.. blocked.Select(one => one.Network).Distinct()])
        let remedy = Remedy.For(blocked.Key)
        let isHandled = remedy.Replaces && fleet.Machines.Limits is not null && BanRepairs.IsUnderWay(fleet, blocked.First().Node)
        select new Verdict(
            VerdictLevel.NeedsYou,
            remedy.Bans
                ? Message.Of("network_blocked", $"Users in {places:network} cannot connect because of {remedy.Cause:cause}")
                : Message.Of("path_observed", $"Users in {places:networks} need a reserve path because of {remedy.Cause:cause}"),
            blocked.Min(one => one.Reach.SinceUnixMs),
            isHandled ?
                Message.Of("tests_address", $"The fleet tests a new address.") : Message.Of("dns_unchanged", $"DNS stays unchanged."),
            remedy.Advice
        ).WaitIf(isHandled, nowUnixMs);

    // A ban takes several rounds, and meanwhile not all is well.
    private static IEnumerable<Verdict> Unconfirmed(FleetData fleet, IEnumerable<NetworkDiagnosis> networks, long nowUnixMs) =>
        from network in networks
        where network.IsCurrent
        from server in network.Servers
        let node = fleet.Nodes[server.Key]
        where fleet.Bans.Of(node) is null && fleet.Server(node).Serves
        group server.Value.Reach by node.Name into tests
        where tests.All(reach => reach is { IsCut: false, BadRounds: > 0 }) && tests.Sum(reach => reach.BadRounds) > 1
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("fails_observers", $"{tests.Key:server} has failed the observers' last test"),
            tests.Max(reach => reach.SinceUnixMs),
            Message.Of("retests_first", $"The fleet repeats the test before it acts."),
            Message.Of("see_ban_list",
                $"{Advised.ListBans():list} shows the results, and {Advised.ConfirmBan():confirm} treats them as a ban.")
        ).WaitIf(isHandled: true, nowUnixMs);

    // A server that is blocked for a minority of the users is not banned, but they do notice.
    private static IEnumerable<Verdict> OfFewUsers(FleetData fleet, IEnumerable<NetworkDiagnosis> networks) =>
        from network in networks
        where network is { IsCurrent: true, IsCutOff: false }
        from server in network.Servers
        let node = fleet.Nodes[server.Key]
        where server.Value is { IsBlocked: true, Reach.BadRounds: > 0 } && Remedy.For(server.Value.Cause).Bans
        where fleet.Bans.Of(node) is null && fleet.Server(node).AcceptsUsers
        group (node.Name, network.Network, server.Value.Reach) by server.Value.Cause into blocked
        let names = Message.List([.. blocked.Select(one => one.Name).Distinct()])
        let places = Message.List([.. blocked.Select(one => one.Network).Distinct()])
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("blocked_for_some", $"Users in {places:networks} cannot reach {names:servers}"),
            blocked.Min(one => one.Reach.SinceUnixMs),
            Message.Of("most_get_through", $"DNS stays unchanged, because most users are in other networks."),
            Message.Of("confirm_or_clear",
                $"The cause is {Remedy.For(blocked.Key).Cause:cause}. {Advised.ConfirmBan():confirm} treats it as a ban, and "
                    + $"{Advised.ClearBan():clear} accepts it.")
        );

    private static Verdict WaitIf(this Verdict finding, bool isHandled, long nowUnixMs) =>
        isHandled
            ? new Wait(finding.Problem, finding.SinceUnixMs, finding.Action, LimitMs, finding.Remedy) { Code = finding.Code }.At(nowUnixMs)
            : finding;

    private static Message Advice(Remedy remedy) =>
        Message.Of("cause_and_advice", $"The cause is {remedy.Cause:cause}. {remedy.Advice:advice}");

    private static Message Describe(List<(FleetNode Node, Ban Ban)> servers) =>
        (
            servers[0].Ban with
            {
                Networks = [.. servers.SelectMany(server => server.Ban.Networks).Distinct().Order(StringComparer.Ordinal)],
            }
        ).ToMessage();
}
