using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Compares what the sampled customers get from the fleet with what they get from the panel, and chooses links to test.</summary>
internal sealed class HostReview
{
    private readonly List<(string Host, string Text, bool IsLoss)> _differences = [];

    /// <param name="hosts">The panel's entries, with the numbers of their client paths.</param>
    /// <param name="offer">What the fleet offers.</param>
    /// <param name="domain">The fleet's name.</param>
    /// <param name="inFleet">Gives a user as the fleet will have it.</param>
    public HostReview(PanelHost[] hosts, AccessOffer offer, string domain, Func<PanelUser, FleetUser> inFleet)
    {
        foreach (PanelHost host in hosts)
        {
            string name = hosts.Count(one => one.Inbound == host.Inbound) > 1 ? $"{host.Inbound} (path {host.Number})" : host.Inbound;
            foreach ((PanelUser user, PanelLink link) in host.Links)
            {
                FleetUser owner = inFleet(user);
                ClientServer? entry = offer
                    .For(owner)
                    .FirstOrDefault(one => one.Inbound == host.Inbound && one.Number == host.Number)
                    ?.Server;
                Compare(name, host, link, entry is null ? null : entry with { Id = owner.CredentialFor(entry.CredentialKind) });
            }

            DescribeRoute(name, host, domain);
        }
    }

    public IEnumerable<string> Losses => Sentences(isLoss: true);

    public IEnumerable<string> Notes => Sentences(isLoss: false);

    /// <summary>The panel's own link for each entry that leads to its server, and the fleet's where that differs.</summary>
    public List<PanelProbe> Probes { get; } = [];

    private void Compare(string name, PanelHost host, PanelLink link, ClientServer? entry)
    {
        (string Text, bool IsLoss)[] found = entry is null ? [("is missing", true)] : [.. LinkComparison.Of(host, link, entry)];
        _differences.AddRange(found.Select(one => (name, one.Text, one.IsLoss)));
        if (link != host.Link || entry is null)
        {
            return;
        }

        if (host.IsOwn)
        {
            Probes.Add(new PanelProbe($"the panel's link for {name}", link.Text));
            Probes.AddRange(found.Length == 0 ? [] : [new($"the updated link for {name}", ClientLinks.Of(entry), link.Text)]);
        }

        if (entry.IsProxied && !entry.HasFixedHost)
        {
            _differences.Add((name, $"passes your proxy on port {entry.Port}, which you must also run on each new server", false));
        }

        if (
            entry.Source.Title?.Replace(ClientPath.UserName, host.Links[0].User.Record.Name, StringComparison.Ordinal)
            != link.Server.Title.Trim()
        )
        {
            string title = entry.Source.Title is { } kept ? $"the title '{FleetRules.ToText(kept)}'" : "the server's location as its title";
            _differences.Add((name, $"has {title}, because a title cannot show usage or dates", false));
        }
    }

    private void DescribeRoute(string name, PanelHost host, string domain)
    {
        string address = host.Link.Server.Host;
        if (!host.IsOwn)
        {
            _differences.Add((name, $"keeps leading through {address}, which the fleet neither manages nor tests now", false));
        }
        else if (PanelLink.IsName(address) && !address.Equals(domain, StringComparison.OrdinalIgnoreCase))
        {
            _differences.Add((name, $"has a server's address instead of {address}", false));
        }
    }

    private IEnumerable<string> Sentences(bool isLoss) =>
        from one in _differences.Distinct()
        where one.IsLoss == isLoss
        group one.Host by one.Text into hosts
        select $"After an update, the link for {Words.List([.. hosts])} {hosts.Key}.";
}
