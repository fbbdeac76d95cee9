using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>The links and subscription ports of a setup.</summary>
/// <param name="Paths">For each path that has the fleet's users, its links in the order in which they match a user.</param>
/// <param name="SubscriptionPorts">The ports that serve subscriptions. URLs have the first.</param>
internal sealed record AccessOffer(IReadOnlyList<OfferedLink[]> Paths, IReadOnlyList<int> SubscriptionPorts)
{
    /// <summary>Why nobody has a link if no inbound has the fleet's users.</summary>
    public const string NoInbound =
        "No inbound accepts the fleet's users yet: add the client { \"id\": \"${user}\" } to an inbound of the VPN config, and set it "
        + "with 'nexaloak vpn set FILE'. If an inbound already has it, that command shows why there is no link.";

    /// <summary>The routing rules that health checks cannot test.</summary>
    public IReadOnlyList<ClientRule> ClientRules { get; private init; } = [];

    /// <summary>Says that no inbound can use a CDN name; <c>null</c> if one can.</summary>
    public string? CdnWarning =>
        Paths.SelectMany(links => links).Any(link => link.Server is { } server && CdnWays.CanCarry(server)) ? null : CdnWays.NoneQualifies;

    private bool IsBlocked => ClientRules.Any(rule => rule.BlocksEveryone);

    /// <summary>Derives it; <c>null</c> if this node cannot read the template, or a file that it names.</summary>
    public static AccessOffer? Of(AccessSetup setup, bool withoutProxies = false)
    {
        try
        {
            JsonObject root = setup.Template.Length == 0 ? [] : Fill(setup);
            if (withoutProxies)
            {
                FleetOptions.Remove(root);
            }

            var parser = new InboundParser(setup.Address, setup.Names[0], setup.Engine);
            IEnumerable<WebPort> ports = setup.ServesSubscriptions ? WebPort.In(root, setup.Port, setup.Address) : [];
            return new AccessOffer(
                [.. root.UserInbounds.SelectMany(inbound => OfferedLink.In(inbound, parser))],
                [.. ports.Where(port => port is { Port: > 0, IsPublic: true, HasSubscriptions: true }).Select(port => port.Port)]
            )
            {
                ClientRules = [.. ClientRule.In(root)],
            };
        }
        catch (OperatorException)
        {
            return null;
        }
    }

    /// <summary>The links that a user is given.</summary>
    public OfferedLink[] For(FleetUser user) => IsBlocked ? [] : [.. Matching(user).Where(link => link.Server is not null)];

    /// <summary>Whether every group gets the same links from both.</summary>
    public bool HasLinksOf(AccessOffer other) => LinkTexts().SequenceEqual(other.LinkTexts());

    /// <summary>Why a user is given no link.</summary>
    public string WhyNoLink(FleetUser user) =>
        Paths.Count == 0 ? NoInbound
        : IsBlocked ? "A routing rule blocks all users of the fleet, because a pattern in its \"user\" matches them."
        : Matching(user).FirstOrDefault() is { } link ? $"The inbound {link.Inbound} has no link: {link.Refusal}."
        : $"No inbound accepts users {(user.Groups.Length == 0 ? "without a group" : $"in {Words.List(user.Groups.Split(','))}")}. "
            + $"The VPN config accepts {OnlyGroups(Paths.SelectMany(links => links))}.";

    /// <summary>Why no inbound accepts a link that a user holds; <c>null</c> if one does.</summary>
    public string? WhyRejected(OfferedLink held, FleetUser user, IReadOnlyList<string> names)
    {
        if (For(user).Any(link => link.WhyRejected(held.Server!, names) is null))
        {
            return null;
        }

        // Only the first path stands for its inbound. What follows a further one in the list is another path.
        string id = held.Path.ToId();
        OfferedLink[]? inbound = Paths.FirstOrDefault(links => links[0].Inbound == held.Inbound && links[0].Path.ToId() == id)
            ?? Paths.FirstOrDefault(links => links[0].Inbound == held.Inbound && held.Number == 1);
        return inbound is null ? "it is removed or replaced"
            : Matching(inbound, user) is { } successor ? successor.WhyRejected(held.Server!, names)
            : $"it accepts {OnlyGroups(inbound)}";
    }

    /// <summary>Names a link's inbound, and its path if there are several and the next setup keeps the inbound.</summary>
    public string NameOf(OfferedLink link, AccessOffer next) =>
        Paths.Count(links => links[0].Inbound == link.Inbound) > 1 && next.Paths.Any(links => links[0].Inbound == link.Inbound)
            ? $"one path of {link.Inbound} ({InboundReport.Summary(link.Server!)})"
            : $"the inbound {link.Inbound}";

    private static string OnlyGroups(IEnumerable<OfferedLink> links) =>
        $"only users {string.Join(" or ", links.Select(link => link.Group).Distinct().Select(Members))}";

    private static string Members(string group, int position) =>
        group is [FleetUser.Outside, .. var other] ? $"outside {other}"
        : position == 0 ? $"in {group}"
        : group;

    private static JsonObject Fill(AccessSetup setup) =>
        OperatorDocument
            .Parse(setup.Template, "the VPN config")
            .Fill(setup.Names, name => name switch
                {
                    "address" => setup.Address,
                    "port" => setup.Port.ToString(CultureInfo.InvariantCulture),
                    Placeholders.Reality => setup.RealityKey,

                    // No link depends on the certificate's file.
                    Placeholders.Tls => name,
                    _ => setup.Value(name),
                });

    private static OfferedLink? Matching(OfferedLink[] inbound, FleetUser user) =>
        Array.Find(inbound, link => user.IsIn(link.Group)) is { } found
            ? found with
            {
                Server = found.Server?.With(user.LinkSettings),
            }
            : null;

    private IEnumerable<(string Group, string Link)> LinkTexts() =>
        from links in Paths
        from link in links
        where link.Server is not null
        select (link.Group, ClientLinks.Of(link.Server! with { Id = "" }));

    private IEnumerable<OfferedLink> Matching(FleetUser user) => Paths.Select(links => Matching(links, user)).OfType<OfferedLink>();
}
