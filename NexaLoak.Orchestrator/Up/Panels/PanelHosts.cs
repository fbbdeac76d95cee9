using System.Net;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Finds the inbound of each link in a subscription. A link does not name it, and a proxy may hide its port and path.</summary>
internal static class PanelHosts
{
    /// <summary>Groups the sampled links by entry, and reports those that belong to no inbound of the fleet's users as losses.</summary>
    public static PanelHost[] In(PanelReference reference, PanelSetup setup, PanelPaths paths)
    {
        List<(string Tag, int Number, PanelUser User, PanelLink Link)> found = [];
        foreach (PanelSample sample in reference.Samples)
        {
            Dictionary<string, int> counts = [];
            string? previous = null;
            foreach (string text in sample.Answer.Links)
            {
                PanelLink? link = PanelLink.Parse(text);
                var matches =
                    from user in link is null ? [] : sample.OwnersOf(link)
                    from inbound in setup.UserInbounds
                    let tag = inbound.Tag
                    where user.Inbounds.Any(granted => granted.Tag == tag)
                    let score = Score(link!.Server, paths.Direct(tag), inbound)
                    where score >= 0

                    // Panels list the inbounds one after the other, so a further link more likely starts the next inbound.
                    orderby score descending, counts.ContainsKey(tag), tag == previous descending
                    select (Tag: tag, User: user);
                if (matches.FirstOrDefault() is (not null, not null) match)
                {
                    previous = match.Tag;
                    found.Add((match.Tag, counts[match.Tag] = counts.GetValueOrDefault(match.Tag) + 1, match.User, link!));
                }
                else
                {
                    string scheme = FleetRules.ToText(text.Split(':')[0]);
                    string name = link is null ? $"{scheme} link" : $"{scheme} link to {link.Server.Host}, port {link.Server.Port}";
                    setup.Losses.Add($"Subscriptions lose the {name}, which leads to none of the inbounds that the fleet manages.");
                }
            }
        }

        return
        [
            .. from one in found
            group (one.User, one.Link) by (one.Tag, one.Number) into host
            select new PanelHost(host.Key.Tag, host.Key.Number, [.. host]),
        ];
    }

    /// <summary>Marks the entries whose address leads to the server itself.</summary>
    /// <param name="hosts">The entries.</param>
    /// <param name="own">The fleet's name and the server's addresses.</param>
    /// <param name="network">Resolves other names.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<PanelHost[]> MarkOwnAsync(
        PanelHost[] hosts,
        string[] own,
        IPanelNetwork network,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, bool> isOwn = [];
        foreach (string address in hosts.Select(host => host.Link.Server.Host).Distinct())
        {
            isOwn[address] =
                IsOwn(address)
                || (
                    PanelLink.IsName(address)
                    && await network.ResolveAsync(address, cancellationToken) is [_, ..] resolved
                    && resolved.All(one => IsOwn($"{one}"))
                );
        }

        return Array.ConvertAll(hosts, host => host with { IsOwn = isOwn[host.Link.Server.Host] });

        // A panel that cannot find its public address writes the loopback address.
        bool IsOwn(string address) =>
            own.Contains(address, StringComparer.OrdinalIgnoreCase)
            || (IPAddress.TryParse(address, out IPAddress? parsed) && IPAddress.IsLoopback(parsed));
    }

    /// <returns>How well a link fits an inbound; negative if it cannot lead there.</returns>
    private static int Score(ClientServer link, ClientServer? own, Inbound inbound)
    {
        if (
            own is null
            || (link.Protocol, link.Network, link.PublicKey, link.ServerKey) != (own.Protocol, own.Network, own.PublicKey, own.ServerKey)
        )
        {
            return -1;
        }

        string port = $"{inbound.FixedPort}";
        bool[] evidence =
        [
            $"{link.Port}" == port,
            (link.BarePath.Trim('/'), link.ServiceName) == (own.BarePath.Trim('/'), own.ServiceName),
            // Marzban's recipe for nginx has the inbound's port in the path.
            port.Length > 0
                && link.BarePath.Split('/').Contains(port),
            own.AcceptedNames.Contains(link.ServerName),
            (link.HeaderType, link.Encryption) == (own.HeaderType, own.Encryption),
        ];
        return (2 * evidence.Count(holds => holds)) + (link.Security == own.Security && $"{link.Port}" == port ? 1 : 0);
    }
}
