using System.Globalization;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Documents;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>What a client profile contains, whatever its format.</summary>
/// <param name="Servers">The entries that the app can use, with unique titles. Reserves are last. Never empty.</param>
/// <param name="Groups">The failover groups: first <see cref="Auto"/>, then one for each country if there are several.</param>
/// <param name="Direct">The operator's list, and the names of local networks.</param>
internal sealed record ProfilePlan(
    IReadOnlyList<ClientServer> Servers,
    IReadOnlyList<(string Name, IReadOnlyList<ClientServer> Members)> Groups,
    DirectSites Direct
)
{
    /// <summary>The group that chooses among all countries.</summary>
    public const string Auto = "auto";

    /// <summary>The group in which the user chooses.</summary>
    public const string Selector = "proxy";

    /// <summary>What apps request through each member. A second TLS handshake would double the cost of a probe.</summary>
    public const string ProbeUrl = "http://www.gstatic.com/generate_204";

    // With the entries by name, a fast group probes six.
    private const int FastOrdinaryMembers = 4;
    private const int OrdinaryMembers = 3;

    private static readonly string[] LocalDomains = ["localhost", "local", "lan", "home.arpa"];

    /// <summary>The networks that are never sent through the VPN.</summary>
    public static IReadOnlyList<string> PrivateNetworks { get; } =
    ["10.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7", "fe80::/10"];

    /// <summary>The plan for a core. A pure function.</summary>
    /// <param name="core">The core.</param>
    /// <param name="servers">All entries, the best first.</param>
    /// <param name="direct">The operator's list.</param>
    /// <param name="mode">How often apps probe.</param>
    public static ProfilePlan For(ClientCore core, IEnumerable<ClientServer> servers, DirectSites direct, FailoverMode mode)
    {
        HashSet<string> titles = new(StringComparer.Ordinal) { Auto, Selector, "direct", "DIRECT", "REJECT", "GLOBAL" };
        string remedy = core == ClientCore.Xray ? "Use the links" : "Use an app with Xray";
        ClientServer[] usable =
        [
            .. servers
                .Where(core.CanUse)
                .OrderBy(server => server.IsReserve)
                .DefaultIfEmpty(NoticeEntry.Of($"No server supports this app. {remedy}"))
                .Select(server => server with { Title = Unique(server.Title) }),
        ];
        IGrouping<string, ClientServer>[] countries =
        [
            .. usable.Where(server => server.Country.Length > 0).GroupBy(server => server.Country).OrderBy(country => country.Key),
        ];
        return new ProfilePlan(
            usable,
            [
                (Auto, Members(usable)),
                .. countries.Where(_ => countries.Length > 1).Select(one => (Unique($"{Auto} {one.Key}"), Members([.. one]))),
            ],
            direct with
            {
                Domains = [.. LocalDomains.Union(direct.Domains)],
            }
        );

        IReadOnlyList<ClientServer> Members(ClientServer[] entries) =>
            mode == FailoverMode.Fast
                ? GroupMembers.Choose(entries, FastOrdinaryMembers)
                : GroupMembers.Choose(core == ClientCore.Xray ? CheapestFirst(entries) : entries, OrdinaryMembers);

        string Unique(string title)
        {
            string candidate = title;
            for (int number = 2; !titles.Add(candidate); number++)
            {
                candidate = string.Create(CultureInfo.InvariantCulture, $"{title} #{number}");
            }

            return candidate;
        }
    }

    // Only within a path, so that the order of the servers stays. Entries by name are not probed all the time, and keep their transport.
    private static ClientServer[] CheapestFirst(ClientServer[] servers) =>
        [
            .. servers
                .GroupBy(EntryPath.Of)
                .SelectMany(path => path.OrderByDescending(one => !one.IsByName && XrayFailover.IsMultiplexed(one))),
        ];
}
