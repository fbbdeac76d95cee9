using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>What the mode lacks, and what the status says about it: pure functions.</summary>
internal static class ContainmentReview
{
    // One for cleared users, two to tell suspects apart, and the quarantine server.
    private const int MinPrivateServers = 4;
    private const int ServersForSuspects = 2;

    private static readonly string[] SignsOfDomain = ["${domain}", "${tls}", "${site}", "\"certificates\""];

    /// <summary>What the fleet does about the loss of private servers.</summary>
    public static Message UsersMove { get; } =
        Message.Of(
            "private_users_move",
            $"The affected users get other private servers, if any are free, when their apps next update the subscription. "
                + $"Apps are asked to do so hourly, and need a public server or a tunnel that works."
        );

    /// <summary>The servers that are private while the mode is on, without those that are leaving or replaced.</summary>
    public static IEnumerable<FleetNode> PrivateServers(FleetData fleet) =>
        fleet
            .Nodes.Values.Where(node => Disclosure.CanBePrivate(fleet, node) && !fleet.Server(node).IsDrained)
            .Where(node => !ReplacedServers.HasSuccessor(fleet, node));

    /// <summary>How many private servers the mode needs.</summary>
    public static int NeededServers(FleetData fleet) =>
        fleet.Containment.UsersPerServer is > 0 and var capacity
            ? Math.Max(MinPrivateServers, (int)Math.Ceiling((double)fleet.Users.Users.Count / capacity) + ServersForSuspects)
            : MinPrivateServers;

    /// <summary>Why the mode cannot keep its promise. It is not switched on while there is any reason.</summary>
    public static IEnumerable<Verdict> Problems(FleetData fleet)
    {
        (int servers, int needed) = (PrivateServers(fleet).Count(), NeededServers(fleet));
        if (servers < needed)
        {
            yield return NeedsYou(
                Message.Of(
                    "few_private_servers",
                    $"Leak containment needs {needed:needed} exit nodes as private servers, and the fleet has {servers:count}"
                ),
                Message.Of(
                    "add_private_servers",
                    $"Add {needed - servers:count} with {Advised.OrderServer():order} or {Advised.JoinServer():join}."
                )
            );
        }

        foreach (Pool pool in fleet.Pools.Pools.Values.Where(pool => pool is { Name.Length: > 0, IsForUsers: false }))
        {
            if (FleetPools.ServersOf(fleet, pool).All(node => Disclosure.CanBePrivate(fleet, node)))
            {
                yield return NeedsYou(
                    Message.Of("no_public_server", $"{pool.Name:name} has no public server to publish"),
                    Message.Of("remove_country_name", $"Run {Advised.RemoveCountry(pool.Country):remove}.")
                );
            }
        }

        if (ShownDomain(fleet, fleet.LatestDocument.Text) is { } problem)
        {
            yield return problem;
        }
    }

    /// <summary>Why private servers must not run a VPN config; <c>null</c> if they may.</summary>
    public static Verdict? ShownDomain(FleetData fleet, string config) =>
        !fleet.Containment.AllowsDomain
        && HysteriaInbounds.Without(config) is var served
        && SignsOfDomain.Concat(fleet.Names.Served).Any(sign => served.Contains(sign, StringComparison.OrdinalIgnoreCase))
            ? NeedsYou(
                Message.Of(
                    "config_shows_domain",
                    $"The VPN config uses the fleet's domain or certificate, so one scan or one name block finds all private servers"
                ),
                Message.Of(
                    "hide_or_allow_domain",
                    $"Run {Advised.ImitateSite():imitate}, or accept that with {Advised.AllowDomain():allow}."
                )
            )
            : null;

    /// <summary>Whether a user has no private server that works.</summary>
    public static bool IsWaiting(FleetData fleet, ulong user) =>
        fleet.Containment.IsOn && !Disclosure.ToUser(fleet, user).Nodes.Values.Any(node => fleet.Server(node).Serves);

    /// <summary>Whether bans of private servers would go unnoticed. It does not keep the mode off: an observer may follow.</summary>
    public static IEnumerable<Verdict> Unobserved(FleetData fleet)
    {
        if (!fleet.Bans.Observers.Values.Any(observer => Disclosure.TestsPrivateServers(observer.Source)))
        {
            yield return NeedsYou(
                Message.Of("private_unobserved", $"No observer tests the private servers, so most of their bans go unnoticed"),
                Message.Of(
                    "add_own_observer",
                    $"Add a probe with {Advised.AddProbe():add}, or set \"own\": true for a URL observer that you run yourself."
                )
            );
        }
    }

    /// <summary>The findings for the status; none while the mode is off.</summary>
    public static IEnumerable<Verdict> Findings(FleetData fleet, NodeView view) =>
        fleet.Containment.IsOn
            ?
            [
                .. Problems(fleet),
                .. Unobserved(fleet),
                .. Waiting(fleet, view),
                .. BlockedUrl(fleet),
                .. Quarantine(fleet.Containment),
                .. PrivateSpares(fleet),
            ]
            : [];

    private static Verdict NeedsYou(Message problem, Message remedy) => new(VerdictLevel.NeedsYou, problem, 0, "", remedy);

    private static IEnumerable<Verdict> Waiting(FleetData fleet, NodeView view)
    {
        (uint users, uint perDay) = (fleet.Containment.WaitingUsers, fleet.Containment.AddressesPerDay);
        if (users == 0)
        {
            yield break;
        }

        var doing = Message.Of("cleared_first", $"Cleared users are served first. Users who wait for an address: {users:count}.");
        var problem = Message.Of("users_wait", $"Some users wait for a private server");
        var remedy = Message.Of("servers_shorten_wait", $"More servers shorten the wait. {Advised.ListSuspects():list} lists the users.");

        // Without a cloud provider, only the operator can add a server.
        long limitMs = fleet.Machines.Limits is null ? 0 : TimeSpan.MillisecondsPerHour;
        yield return AddressBudget.Left(fleet, view.NowUnixMs) == 0
            ? new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("addresses_used_up", $"The {perDay:count} new addresses of the last 24 hours are used up"),
                0,
                doing,
                Message.Of("allow_more_addresses", $"Wait, or allow more with {Advised.AllowAddresses():allow}.")
            )
            : new Wait(problem, view.StartOf(ObservedWaits.PrivateServer), doing, limitMs, remedy)
            {
                OverdueProblem = problem,
                Advice = remedy,
            }.At(view.NowUnixMs);
    }

    private static IEnumerable<Verdict> BlockedUrl(FleetData fleet)
    {
        FleetNode[] servers = [.. fleet.Nodes.Values.Where(node => PublicServerChoice.IsPublic(fleet, node))];
        if (servers.Any(fleet.Bans.IsStanding) && !servers.Any(node => fleet.Server(node).AcceptsUsers))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("public_servers_banned", $"The public servers are banned, so apps can update only through a tunnel"),
                0,
                Message.Of("public_renewal", $"A leaker finds new public addresses in DNS, so the fleet waits up to a day between them."),
                Message.Of("send_links", $"If a user cannot connect, open their subscription URL from abroad, and send them its links.")
            );
        }
    }

    private static IEnumerable<Verdict> PrivateSpares(FleetData fleet)
    {
        string[] admitted = [.. PrivateServers(fleet).Select(node => node.Name).Where(fleet.Membership.Admissions.ContainsKey)];
        if (admitted.Length > 0 && !Spares.Of(fleet).Any())
        {
            yield return Verdict.Notice(
                Message.Of("private_spares", $"{Message.List(admitted):servers} cannot replace a lost voter"),
                0,
                Message.Of("private_gets_no_vote", $"A private server gets no vote, because that would publish its address."),
                Message.Of("add_public_spare", $"Add a server, and run 'nexaloak servers admit' for it before users get its address.")
            );
        }
    }

    private static IEnumerable<Verdict> Quarantine(FleetContainment containment)
    {
        if (containment.QuarantinedUsers is > 0 and var users)
        {
            yield return Verdict.Notice(
                Message.Of("users_quarantined", $"{users:count} {(users == 1 ? "user" : "users")} in quarantine"),
                containment.Rulings.Values.Where(ruling => ruling.IsQuarantine).Max(ruling => ruling.SinceUnixMs),
                Message.Of(
                    "quarantine_server",
                    $"Their only private server is the quarantine server. If that is banned, it gets a new address at most once a week."
                ),
                Message.Of("see_suspects", $"{Advised.ListSuspects():list} shows the evidence.")
            );
        }
    }
}
