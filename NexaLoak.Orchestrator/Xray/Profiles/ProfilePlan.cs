using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>What a client profile contains, whatever its format.</summary>
/// <param name="Groups">First <see cref="Auto"/>, then one for each location. All names and members' titles are unique.</param>
/// <param name="Direct">The operator's list, and the names of local networks.</param>
internal sealed record ProfilePlan(IReadOnlyList<FailoverGroup> Groups, DirectSites Direct)
{
    /// <summary>The group that chooses among all locations.</summary>
    public const string Auto = "auto";

    /// <summary>The group in which the user chooses.</summary>
    public const string Selector = "proxy";

    /// <summary>What apps request through each member. A second TLS handshake would double the cost of a probe.</summary>
    public const string ProbeUrl = "http://www.gstatic.com/generate_204";

    // With the entries by name, a fast group probes six.
    private const int FastOrdinaryMembers = 4;
    private const int OrdinaryMembers = 3;

    // Ours, and those that are built into Clash.
    private static readonly string[] ReservedTitles =
    [
        Auto,
        Selector,
        "direct",
        "DIRECT",
        "REJECT",
        "REJECT-DROP",
        "PASS",
        "PASS-RULE",
        "COMPATIBLE",
        "GLOBAL",
        "default",
    ];

    /// <summary>The names of local networks.</summary>
    public static IReadOnlyList<string> LocalDomains { get; } = ["localhost", "local", "lan", "home.arpa"];

    /// <summary>The networks that are never sent through the VPN.</summary>
    public static IReadOnlyList<string> PrivateNetworks { get; } =
    ["10.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7", "fe80::/10"];

    /// <summary>The hosts of the subscription. They bypass the chosen location, so that the app can update while it is down.</summary>
    public IReadOnlyList<string> UpdateHosts { get; init; } = [];

    /// <summary>The members of all groups.</summary>
    public IEnumerable<ClientServer> Servers => Groups.SelectMany(group => group.Members).DistinctBy(member => member.Title);

    /// <summary>The plan for a core. A pure function.</summary>
    /// <param name="core">The core.</param>
    /// <param name="servers">All entries, the best first.</param>
    /// <param name="direct">The operator's list.</param>
    /// <param name="mode">How often apps probe.</param>
    public static ProfilePlan For(ClientCore core, IEnumerable<ClientServer> servers, DirectSites direct, FailoverMode mode)
    {
        ClientServer[] usable = [.. servers.Where(core.CanUse).OrderBy(server => server.IsReserve)];
        if (usable.Length == 0)
        {
            usable = [NoticeEntry.Of($"No server supports this app. {(core.IsXray ? "Use the links" : "Use an app with Xray")}")];
        }

        // Beside servers, a notice is only a location.
        ClientServer[] automatic = Prefer(Prefer(usable, entry => !NoticeEntry.Is(entry)), entry => !entry.IsOnlyForLocation);

        var titles = new UniqueTitles(ReservedTitles);
        (string Location, string Name)[] locations = [.. Locations.In(usable).Select(one => (one, titles.Add(one)))];
        Dictionary<ClientServer, ClientServer> named = [];
        Dictionary<ClientServer, ClientServer> copies = [];
        return new ProfilePlan(
            [
                Group(Auto, automatic),
                .. locations.Select(one => Group(one.Name, [.. usable.Where(entry => entry.Location == one.Location)])),
            ],
            direct with
            {
                Domains = [.. LocalDomains.Union(direct.Domains)],
            }
        );

        FailoverGroup Group(string name, ClientServer[] entries)
        {
            IReadOnlyList<ClientServer> chosen = GroupMembers.Choose(
                entries,
                mode == FailoverMode.Fast ? FastOrdinaryMembers : OrdinaryMembers
            );

            // sing-box and Clash leave a member after one failed probe. With a copy next in line, the user stays on the same server.
            ClientServer first = Name(chosen[0], named);
            ClientServer[] copy = core.IsXray || chosen.Count == 1 ? [] : [Name(chosen[0], copies)];
            return new FailoverGroup(name, [first, .. copy, .. chosen.Skip(1).Select(member => Name(member, named))]);
        }

        ClientServer Name(ClientServer member, Dictionary<ClientServer, ClientServer> known) =>
            known.GetValueOrDefault(member) ?? (known[member] = member with { Title = titles.Add(member.Title) });
    }

    private static ClientServer[] Prefer(ClientServer[] entries, Predicate<ClientServer> isPreferred) =>
        Array.FindAll(entries, isPreferred) is { Length: > 0 } preferred ? preferred : entries;
}
