using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>
/// Caches each server's entries, which differ between users only by group, link settings and credential. Deriving them means parsing the
/// VPN config and computing public keys. Thread-safe.
/// </summary>
internal sealed class ServerTemplates(VpnConfigurator configurator, string domain, TimeProvider time)
{
    private const int MaxEntries = 16_384;

    // The config may include files, which change without notice.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(string Server, string Groups), Template> _templates = [];
    private int _added;

    /// <summary>A user's entries for a server's own address.</summary>
    public ClientServer[] For(FleetData fleet, FleetNode node, FleetUser user)
    {
        VpnDocument config = fleet.DocumentOn(node.Name);
        object[] inputs = [config, node, fleet.Secrets, fleet.Engine, fleet.VpnRollout];
        if (
            !_templates.TryGetValue((node.Name, user.Groups), out Template? template)
            || time.GetElapsedTime(template.CreatedAt) >= MaxAge
            || !template.Inputs.SequenceEqual(inputs, ReferenceEqualityComparer.Instance)
        )
        {
            template = new Template(inputs, Derive(config, fleet, node, user), time.GetTimestamp());
            if (Interlocked.Add(ref _added, template.Entries.Length + 1) > MaxEntries)
            {
                _added = 0;
                _templates.Clear();
            }

            _templates[(node.Name, user.Groups)] = template;
        }

        bool hasIpv6 = fleet.Ipv6.ContainsKey(node.Name);
        bool isPrivate = Disclosure.IsPrivate(fleet, node);
        ClientServer[] served = [.. template.Entries.Where(entry => !isPrivate || entry.Protocol != HysteriaInbounds.Protocol)];
        ClientServer[] open = [.. served.Where(entry => !entry.IsClosedOn(fleet.PathsOf(node.Name)))];

        // A server without an open port is taken out of service if another has one. An empty list would erase the app's links.
        return
        [
            .. (open.Length > 0 ? open : served).Select(entry =>
                entry.With(user.LinkSettings) with
                {
                    Id = user.CredentialFor(entry.CredentialKind),
                    Title = entry.Title.Replace(ClientPath.UserName, user.Name, StringComparison.Ordinal),
                    ReachesIpv6 = hasIpv6,
                }
            ),
        ];
    }

    private ClientServer[] Derive(VpnDocument config, FleetData fleet, FleetNode node, FleetUser user)
    {
        // The route assign returns this title. Subscriptions show the location instead.
        string country = node.Profile.Country.ToUpperInvariant();
        string title = (fleet.Server(node).Role == ServerRole.Entry ? "via " : "") + $"{country} {node.Name}".Trim();
        IReadOnlyList<string> names = config.NamesOr(domain);
        IReadOnlyList<ClientServer> entries = ClientServer.In(
            configurator.Fill(OperatorDocument.Parse(config.Text, "the VPN config"), node, names),
            user with
            {
                Name = ClientPath.UserName,
                LinkSettings = LinkSettings.None,
            },
            node.Address,
            names[0],
            title,
            configurator.EngineOf(node.Name, fleet)
        );

        // An entry server forwards one TCP port.
        bool isEntry = fleet.Server(node).Role == ServerRole.Entry;
        string location = Locations.Of(node, isEntry);
        return
        [
            .. entries
                .Where(entry =>
                    fleet.Server(node).RunsEngine || (entry.Port == node.ServicePort && !entry.IsDatagram && !entry.HasFixedHost)
                )
                .Select(entry => entry with { Id = "", Location = location, IsEntryServer = isEntry }),
        ];
    }

    private sealed record Template(object[] Inputs, ClientServer[] Entries, long CreatedAt);
}
