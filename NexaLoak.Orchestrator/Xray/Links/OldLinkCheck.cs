using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Decides whether a setup accepts the links that another panel gave out. Not thread-safe.</summary>
internal sealed class OldLinkCheck(AccessSetup setup)
{
    /// <summary>Stands for the host name in a link if the panel's file does not have it.</summary>
    public const string AnyHost = "panel.invalid";

    // A link may lead to an inbound's own port, or to the proxy in front of it.
    private readonly Lazy<AccessOffer?[]> _offers = new(() => [AccessOffer.Of(setup), AccessOffer.Of(setup, withoutProxies: true)]);
    private readonly Dictionary<(string Link, string Groups, LinkSettings), string?> _results = [];

    /// <summary>Why a user's link does not work, as a sentence; <c>null</c> if it does.</summary>
    /// <param name="link">The link. With REALITY it lists all names and short IDs from which the panel drew.</param>
    /// <param name="user">The user.</param>
    public string? WhyRejected(string link, FleetUser user)
    {
        (string, string, LinkSettings) key = (link, user.Groups, user.LinkSettings);
        return _results.TryGetValue(key, out string? known) ? known : _results[key] = Explain(ShareLink.Parse(link), user);
    }

    private string? Explain(ClientServer? link, FleetUser user)
    {
        if (link is null)
        {
            return "A link of the panel cannot be read.";
        }

        OfferedLink[] offered =
        [
            .. _offers
                .Value.SelectMany(offer => offer?.For(user) ?? [])
                .OrderByDescending(one =>
                    (one.Server!.Port == link.Port, one.Server.Protocol == link.Protocol, one.Server.Network == link.Network)
                ),
        ];
        (string[] names, string[] ids) = (link.ServerName.Split(','), link.ShortId.Split(','));
        IEnumerable<ClientServer> drawn = names
            .Select(name => link with { ServerName = name, ShortId = ids[0] })
            .Concat(ids.Select(id => link with { ServerName = names[0], ShortId = id }));
        if (drawn.FirstOrDefault(held => offered.All(one => Difference(one, held) is not null)) is not { } rejected)
        {
            return null;
        }

        string why =
            offered is [var closest, ..] && closest.Server!.Port == link.Port
                ? $"the inbound {closest.Inbound} has another {Difference(closest, rejected)}"
                : "no inbound for these users has that port";
        return FleetRules.ToText($"The panel's links for {link.Protocol} over {link.Network} on port {link.Port} fail: {why}.");
    }

    private string? Difference(OfferedLink offered, ClientServer held)
    {
        ClientServer own = offered.Server!;
        bool arrives = held.Host == AnyHost || held.Host == own.Host || setup.Names.Concat(setup.Addresses).Contains(held.Host);

        // Panels write their own defaults into XHTTP's further settings.
        ClientServer aligned = held with
        {
            Host = arrives ? own.Host : held.Host,
            HasFixedHost = own.HasFixedHost,
            ServerName =
                held.Security == "none" || held is { Security: "tls", ServerName: AnyHost or "" } ? own.ServerName : held.ServerName,
            Extra = own.Extra,
        };
        return offered.DifferenceFrom(aligned, setup.Names);
    }
}
