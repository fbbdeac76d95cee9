using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>
/// Chooses the members of a failover group by what they do not share. If any entry survives one or two firewall rules, so does a member.
/// </summary>
internal sealed class GroupMembers
{
    /// <summary>The most paths in a group, apart from IPv6 and further paths. sing-box and Clash probe ten at a time.</summary>
    public const int Max = 10;

    private const int MaxByName = 2;
    private const int MaxFurther = 48;

    private readonly Candidate[] _candidates;
    private readonly int _room;
    private readonly List<Candidate> _chosen = [];

    private GroupMembers(IEnumerable<ClientServer> servers, int room) =>
        (_candidates, _room) = ([.. servers.Select(server => new Candidate(server, EntryPath.Of(server).Rules()))], room);

    /// <summary>The members: ordinary ones in the fleet's order, then those by name, then reserves. A pure function.</summary>
    /// <param name="servers">The entries, the best first. Of those with the same path, only the first counts.</param>
    /// <param name="ordinary">How many ordinary entries by address to take, even if fewer would survive the same blocks.</param>
    public static IReadOnlyList<ClientServer> Choose(IReadOnlyList<ClientServer> servers, int ordinary)
    {
        // An app that can use nothing else needs the reserves all the time.
        bool hasOnlyReserves = servers.All(server => server.IsReserve);
        ClientServer[] entries =
        [
            .. servers
                .Select(server => hasOnlyReserves ? server with { IsReserve = false } : server)
                .DistinctBy(server => (EntryPath.Of(server), server.IsReserve, server.Fingerprint, server.Fragment, FurtherPath(server))),
        ];

        // A name may lead to a blocked server, so it replaces no address. It works after all addresses have changed.
        ClientServer[] byName =
        [
            .. entries.Where(server => server is { IsByName: true, IsReserve: false }).DistinctBy(server => server.Host).Take(MaxByName),
        ];

        // Many networks lack IPv6, so it replaces no IPv4 address either. One ordinary entry and one reserve are added to the others.
        bool hasIpv4 = entries.Any(server => server is { IsByName: false, IsIpv6: false, IsReserve: false });
        ClientServer[] ipv6 = [.. entries.Where(server => hasIpv4 && server.IsIpv6)];
        var group = new GroupMembers(entries.Where(server => !server.IsByName).Except(ipv6), Max - byName.Length);
        group.Fill(ordinary);

        // Users who depend on a reserve must follow a change of all addresses too.
        IEnumerable<ClientServer> reserveByName = entries
            .Where(server => server is { IsByName: true, IsReserve: true })
            .OrderBy(server => FurtherPath(server) is not null)
            .ThenBy(server => server.ServerName == server.Host && server.SalamanderPassword.Length == 0)
            .Take(Math.Min(1, group._room - group._chosen.Count));
        group.AddFurtherPaths();
        ClientServer[] chosen = [.. group._candidates.Where(group._chosen.Contains).Select(one => one.Server)];
        ClientServer[] first = [.. chosen.Where(server => !server.IsReserve)];

        // A censor can recognize Vision by its traffic, and leave other transports on the same path alone.
        IEnumerable<ClientServer> withoutVision = servers
            .Where(server => server is { Flow: "", IsReserve: false, IsByName: false })
            .Take(first.All(server => server.Flow.Length > 0) ? 1 : 0);
        return
        [
            .. first,
            .. withoutVision,
            .. ipv6.Where(server => !server.IsReserve).Take(1),
            .. byName,
            .. chosen.Where(server => server.IsReserve),
            .. ipv6.Where(server => server.IsReserve).OrderByDescending(server => server.IsDatagram).Take(1),
            .. reserveByName,
        ];
    }

    private static (string, string, string, string) KindOf(ClientServer server) =>
        (server.Protocol, server.Network, server.Security, server.ServerName);

    private static (string, int)? FurtherPath(ClientServer server) =>
        server.Source is { Number: > 1 } path ? (path.Inbound, path.Number) : null;

    private void Fill(int ordinary)
    {
        for (int count = 0; count < ordinary; count++)
        {
            Add(one => !one.Server.IsReserve);
        }

        // Each kind of reserve, because a censor also has rules that no path shows, such as one against a protocol's handshake.
        foreach (
            var kind in _candidates.Where(one => one.Server is { IsReserve: true, Source.Number: 1 }).GroupBy(one => KindOf(one.Server))
        )
        {
            Add(kind.Contains);
        }

        // A rule that stops all members stops the first one, and so does one rule of each such pair.
        string[] first = _chosen.Count == 0 ? [] : _chosen[0].Rules;
        foreach (string rule in first)
        {
            Cover(one => !one.Rules.Contains(rule));
        }

        Cover(one => !one.Server.IsIpv6);
        Cover(one => one.Server.HasFingerprint && one.Server.Fingerprint != _chosen[0].Server.Fingerprint);

        foreach (string rule in first)
        {
            foreach (string other in _chosen.Find(one => !one.Rules.Contains(rule))?.Rules ?? [])
            {
                Cover(one => !one.Rules.Contains(rule) && !one.Rules.Contains(other));
            }
        }
    }

    // The operator has added them for blocks that the fleet does not know, so they compete with no other member for room.
    private void AddFurtherPaths()
    {
        var paths = _candidates.Where(one => one.Server.Source.Number > 1).GroupBy(one => FurtherPath(one.Server)).ToList();
        Candidate[] wanted =
        [
            .. paths.Select(path => path.First()),
            // An allowlist may admit only an entry server.
            .. paths.SelectMany(path => path).Where(one => one.Server.IsEntryServer),
            .. paths.Where(path => !path.Skip(1).Any(_chosen.Contains)).SelectMany(path => path.Skip(1).Take(1)),
        ];
        _chosen.AddRange([.. wanted.Except(_chosen).Take(MaxFurther)]);
    }

    private void Cover(Func<Candidate, bool> survives)
    {
        if (!_chosen.Any(survives))
        {
            Add(survives);
        }
    }

    private void Add(Func<Candidate, bool> fits)
    {
        if (
            _chosen.Count < _room
            && _candidates.Where(fits).Except(_chosen).MinBy(one => (one.Server.IsReserve, Likeness(one))) is { } next
        )
        {
            _chosen.Add(next);
        }
    }

    // A host counts twice, because it also fails without a censor.
    private int Likeness(Candidate candidate) =>
        _chosen.Sum(one => one.Rules.Count(candidate.Rules.Contains) + (one.Server.Host == candidate.Server.Host ? 1 : 0));

    private sealed class Candidate(ClientServer server, string[] rules)
    {
        public ClientServer Server => server;

        public string[] Rules => rules;
    }
}
