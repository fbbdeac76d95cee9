using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>
/// Decides which servers are banned, by the diagnosis of each network: a pure function. A ban is held back until it satisfies the
/// <see cref="RemovalGuard"/>.
/// </summary>
internal static class BanJudge
{
    private const double EnoughUsers = 0.5;

    /// <summary>The verdicts that change.</summary>
    public static IReadOnlyList<JudgeBan> Judge(FleetData fleet, BanRules rules, long nowUnixMs)
    {
        IReadOnlyList<NetworkDiagnosis> networks = Diagnosis.Of(fleet, nowUnixMs);
        var verdicts = new List<JudgeBan>();

        // A provisioned exit node gets a new address the fastest.
        foreach (FleetNode node in fleet.Nodes.Values.OrderBy(node => fleet.Machines.Of(node.Name) is null || fleet.Membership.Votes(node)))
        {
            JudgeBan verdict = Judge(fleet, node, networks, rules, nowUnixMs);
            if (Changes(fleet, verdict, fleet.Bans.Of(node)) && !(verdict.State == BanState.None && AwaitsRetest(networks, node)))
            {
                verdicts.Add(verdict);
                fleet = BanCommands.Judge(fleet, verdict, new CommandOrigin(0, 0, nowUnixMs)).Fleet;
            }
        }

        return verdicts;
    }

    private static JudgeBan Judge(FleetData fleet, FleetNode node, IReadOnlyList<NetworkDiagnosis> networks, BanRules rules, long nowUnixMs)
    {
        Ban? known = fleet.Bans.Of(node);
        NetworkDiagnosis[] tested = [.. networks.Where(network => network.Servers.ContainsKey(node.Name))];
        NetworkDiagnosis[] cut =
        [
            .. tested.Where(network => network.Servers[node.Name] is { IsBlocked: true } result && Remedy.For(result.Cause).Bans),
        ];

        // A confirmed ban lasts while any observer agrees, and without an observer until the operator clears it.
        if (cut.Length == 0)
        {
            return known is { IsConfirmed: true, Networks.IsEmpty: true }
                ? new JudgeBan { Name = node.Name, State = known.State, Reach = known.Class, Cause = known.Cause }
                : new JudgeBan { Name = node.Name };
        }

        NetworkDiagnosis.Result worst = cut.Select(network => network.Servers[node.Name]).MinBy(result => result.Cause)!;
        bool isWidespread = IsWidespread(fleet, node, tested, cut, rules, nowUnixMs);

        // However few users a network has, they need one address that works.
        bool isStanding = known is { State: BanState.Standing };
        bool isTrial = Remedy.For(worst.Cause).Replaces && MayTry(fleet, node, cut, isWidespread);
        bool isStillNeeded = isStanding && (cut.Any(network => network.IsCutOff) || ReplacedServers.HasSuccessor(fleet, node));
        bool triesSpare = cut.Any(network => network.IsCutOff) && MayTrySpare(fleet, node, nowUnixMs);
        if (!isWidespread && !isTrial && !isStillNeeded && !triesSpare && known is not { IsConfirmed: true })
        {
            return new JudgeBan { Name = node.Name };
        }

        string held = isStanding || isTrial ? "" : WhyHeld(fleet, node, tested, cut);
        return new JudgeBan
        {
            Name = node.Name,
            State = held.Length > 0 ? BanState.Held : BanState.Standing,
            Reach = worst.Reach.Class,
            Cause = worst.Cause,
            Evidence = worst.Reach.Evidence,
            HeldBecause = held,
            Networks = { cut.Select(network => network.Network) },
        };
    }

    // A network that replaces a vanished one needs some rounds to confirm the ban.
    private static bool AwaitsRetest(IEnumerable<NetworkDiagnosis> networks, FleetNode node) =>
        networks.Any(network => network.IsCurrent && network.Observers.Any(observer =>
            observer.Source == Observer.Globalping && observer.Of(node) is { IsCut: false, BadRounds: > 0 }));

    // Networks without an observer count too, if the server's users there get through.
    private static bool IsWidespread(
        FleetData fleet,
        FleetNode node,
        NetworkDiagnosis[] tested,
        NetworkDiagnosis[] cut,
        BanRules rules,
        long nowUnixMs
    )
    {
        // Without a table of AS numbers, users are counted by prefix. Any prefix may then belong to the observer's network.
        bool comparesPrefixes = cut.Any(network => network.Network.Contains('/'));
        IEnumerable<NetworkUse> served =
            fleet.Bans.Uses.GetValueOrDefault(node.Name) is { } uses && uses.IsFresh(nowUnixMs)
                ? fleet.Bans.Served(node).Where(use => comparesPrefixes || !use.Network.Contains('/'))
                : [];
        Dictionary<string, string> countries = tested
            .Select(network => (network.Network, network.Country))
            .Concat(served.Select(use => (use.Network, use.Country)))
            .DistinctBy(one => one.Network)
            .ToDictionary();
        string[] blocked = [.. cut.Select(network => network.Network)];
        return NetworkUsers.Share(fleet.Bans, blocked, countries.Keys, nowUnixMs) >= EnoughUsers
            || countries
                .GroupBy(one => one.Value, one => one.Key, StringComparer.OrdinalIgnoreCase)
                .Any(country => rules.Countries.Contains(country.Key, StringComparer.OrdinalIgnoreCase) && country.All(blocked.Contains));
    }

    // Where all servers are blocked, one gets a new address. A blocked address that is newer than the block shows that this does not help.
    private static bool MayTry(FleetData fleet, FleetNode node, NetworkDiagnosis[] cut, bool isWidespread) =>
        fleet.Machines.Limits is not null
        && fleet.Server(node).CountsAsCapacity
        && fleet.Machines.Of(node.Name) is not { IsComing: true }
        && Diagnosis.IsTested(fleet, node)
        && cut.Any(network =>
            network.IsCutOff
            && !FreezesSeveralProviders(fleet, network)
            && network.Servers[node.Name].Reach is { BadRounds: > 0 } reach
            && !NewerThan(fleet, reach.SinceUnixMs).Any(other => other != node || !isWidespread)
        )
        && !BanRepairs.IsUnderWay(fleet, node);

    // Such a freeze applies to foreign servers in general, so no new one would escape it.
    private static bool FreezesSeveralProviders(FleetData fleet, NetworkDiagnosis network)
    {
        string[] frozen =
            [.. network.Servers.Where(one => one.Value.Cause == BlockCause.Freeze).Select(one => fleet.Nodes[one.Key].Address)];
        return frozen.Any(address => !Diagnosis.ShareProvider(address, frozen[0]));
    }

    // One a day, so that a small network that blocks every address does not use up the spares.
    private static bool MayTrySpare(FleetData fleet, FleetNode node, long nowUnixMs) =>
        fleet.Bans.SparesOf(node.Name).Any(spare => spare.State == SpareState.Ready)
        && !fleet.Bans.Spares.Values.Any(spare =>
            spare.State == SpareState.InUse && nowUnixMs - spare.SinceUnixMs < TimeSpan.MillisecondsPerDay);

    private static IEnumerable<FleetNode> NewerThan(FleetData fleet, long unixMs) =>
        fleet.Nodes.Values.Where(node => fleet.Server(node).Works && BanRepairs.AddressSince(fleet, node) > unixMs);

    private static string WhyHeld(FleetData fleet, FleetNode node, NetworkDiagnosis[] tested, NetworkDiagnosis[] cut)
    {
        NetworkDiagnosis[] current = [.. cut.Where(network => network.IsCurrent && network.Servers[node.Name].Reach.BadRounds > 0)];
        if (current.Length == 0)
        {
            return Ban.NotConfirmedNow;
        }

        // The guard keeps servers in DNS, where a private one never is. Its new addresses have a daily budget.
        if (Disclosure.IsPrivate(fleet, node))
        {
            return "";
        }

        FleetNode[] others = [.. fleet.Nodes.Values.Where(other => other != node)];
        if (!current.Any(network => RemovalGuard.IsSatisfied(fleet, others, network)))
        {
            return "no other server is available.";
        }

        NetworkDiagnosis? dependent = tested.FirstOrDefault(network =>
            network.IsCurrent
            && network.Servers.Values.Any(result => result.Cause != BlockCause.None)
            && RemovalGuard.IsSatisfied(fleet, [node], network)
            && !RemovalGuard.IsSatisfied(fleet, others, network));
        return dependent is null ? "" : $"users in {dependent.Network} reach no other server.";
    }

    private static bool Changes(FleetData fleet, JudgeBan verdict, Ban? known) => known is null
        ? verdict.State != BanState.None
        : verdict.State != known.State
            || verdict.Reach != known.Class
            || (verdict.Cause != known.Cause && BanCommands.StoresCauses(fleet))
            || verdict.HeldBecause != known.HeldBecause
            || !verdict.Networks.SequenceEqual(known.Networks);
}
