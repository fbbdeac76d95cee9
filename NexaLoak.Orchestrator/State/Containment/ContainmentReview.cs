using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>What the mode lacks, and what the status says about it: pure functions.</summary>
internal static class ContainmentReview
{
    // One for cleared users, two to tell suspects apart, and the quarantine server.
    private const int MinPrivateServers = 4;
    private const int ServersForSuspects = 2;

    private static readonly string[] SignsOfDomain = ["${domain}", "${tls}", "${site}", "\"certificates\""];

    /// <summary>The servers that are private while the mode is on, without those that are leaving or replaced.</summary>
    public static IEnumerable<FleetNode> PrivateServers(FleetData fleet) =>
        fleet
            .Nodes.Values.Where(node => Disclosure.CanBePrivate(fleet, node) && node.DrainedUnixMs == 0)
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
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                $"Leak containment needs {needed} exit nodes as private servers, and the fleet has {servers}",
                0,
                "",
                $"Add {needed - servers} with 'nexaloak provision' or 'nexaloak join-token'."
            );
        }

        foreach (Pool pool in fleet.Pools.Pools.Values.Where(pool => pool is { Name.Length: > 0, IsForUsers: false }))
        {
            if (FleetPools.ServersOf(fleet, pool).All(node => Disclosure.CanBePrivate(fleet, node)))
            {
                yield return new Verdict(
                    VerdictLevel.NeedsYou,
                    $"{pool.Name} has no public server to publish",
                    0,
                    "",
                    $"Run 'nexaloak countries remove {pool.Country}'."
                );
            }
        }

        string config = fleet.LatestDocument.Text;
        if (
            !fleet.Containment.AllowsDomain
            && SignsOfDomain.Concat(fleet.Names.Served).Any(sign => config.Contains(sign, StringComparison.OrdinalIgnoreCase))
        )
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                "The VPN config uses the fleet's domain or certificate, so one scan or one name block finds all private servers",
                0,
                "",
                "Run 'nexaloak vpn preset reality --target HOST', or accept that with 'nexaloak containment enable --allow-domain'."
            );
        }
    }

    /// <summary>Whether bans of private servers would go unnoticed. It does not keep the mode off: an observer may follow.</summary>
    public static IEnumerable<Verdict> Unobserved(FleetData fleet)
    {
        if (fleet.Bans.Observers.Values.All(observer => observer.Source == Observer.Connections || Disclosure.IsShared(observer.Source)))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                "No observer tests the private servers, so most of their bans go unnoticed",
                0,
                "",
                "Add a probe with 'nexaloak ban probe NAME', or a URL observer of your own."
            );
        }
    }

    /// <summary>The findings for the status; none while the mode is off.</summary>
    public static IEnumerable<Verdict> Findings(FleetData fleet, long nowUnixMs) =>
        fleet.Containment.IsOn
            ? [.. Problems(fleet), .. Unobserved(fleet), .. Waiting(fleet, nowUnixMs), .. Quarantine(fleet.Containment)]
            : [];

    private static IEnumerable<Verdict> Waiting(FleetData fleet, long nowUnixMs)
    {
        FleetContainment containment = fleet.Containment;
        if (containment.WaitingUsers == 0)
        {
            yield break;
        }

        string doing = $"Cleared users are served first. Waiting for an address: {Plural.Of(containment.WaitingUsers, "user")}.";
        yield return AddressBudget.Left(fleet, nowUnixMs) == 0
            ? new Verdict(
                VerdictLevel.NeedsYou,
                $"The {containment.AddressesPerDay} new addresses of the last 24 hours are used up",
                0,
                doing,
                "Wait, or allow more with 'nexaloak containment enable --addresses-per-day N'."
            )
            : new Verdict(VerdictLevel.Handled, "Some users wait for a private server", 0, doing, "More servers shorten the wait.");
    }

    private static IEnumerable<Verdict> Quarantine(FleetContainment containment)
    {
        if (containment.QuarantinedUsers is > 0 and var users)
        {
            yield return new Verdict(
                VerdictLevel.Handled,
                $"{Plural.Of(users, "user")} in quarantine",
                containment.Rulings.Values.Where(ruling => ruling.IsQuarantine).Max(ruling => ruling.SinceUnixMs),
                "They get only the quarantine server. If that is banned, it gets a new address once a week.",
                "'nexaloak containment suspects' shows the evidence."
            );
        }
    }
}
