using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The routes beside a server's own IPv4 address, its AAAA record and its relays, exist exactly while they work.</summary>
internal sealed class RouteCheck(World world)
{
    /// <summary>It needs a leader that can change DNS, and a working published server.</summary>
    public IEnumerable<Lapse> Find(TimeSpan limit) =>
        FindWrongIpv6()
            .Select(problem => new Lapse(Invariant.DnsRecovers, problem, limit, problem))
            .Concat(FindWrongRelays().Select(problem => new Lapse(Invariant.RelaysRecover, problem, limit, problem)));

    private IEnumerable<string> FindWrongIpv6()
    {
        List<DomainRecord> records = world.Ipv6RecordsOf(world.Fleet.MainName(world.Domain));
        foreach (DomainRecord record in records)
        {
            Server? server = world.AtIpv6(record.Address);
            if (server is not ({ Works: true } or { CanTalk: false, AnswersProbes: true }))
            {
                yield return $"{record.Owner!.Node} gives no page, and has an AAAA record.";
            }
            else if (server.Faults.Has(FaultKind.Ipv6Loss) && IsWatchedOverIpv6(server))
            {
                yield return $"{server.Name} has lost its IPv6 route, and has an AAAA record.";
            }
        }

        // Of two servers that do not reach each other, nobody can tell whose route is broken.
        bool hasBrokenRoute = world.Servers.Exists(server => server.Faults.Has(FaultKind.Ipv6Loss));
        foreach (Server server in world.Servers.Where(server => server is { Ipv6: not null, IsEntry: false, ServesLatest: true }))
        {
            if (
                !hasBrokenRoute
                && world.Records.Exists(record => record.Address == server.Member!.Address)
                && !records.Exists(record => record.Address == server.Ipv6)
            )
            {
                yield return $"{server.Name} serves, and has no AAAA record.";
            }
        }
    }

    private bool IsWatchedOverIpv6(Server target) =>
        world.Servers.Exists(server =>
            server != target
            && server is { Ipv6: not null, ServesLatest: true }
            && Watchers.Of(world.Fleet, target.Name).Contains(server.Name)
        );

    private IEnumerable<string> FindWrongRelays()
    {
        FleetRelays relays = world.Fleet.Relays;
        foreach (
            Relay relay in relays.Relays.Values.Where(relay =>
                relay.State == RelayState.Open && world.At(relay.EntryAddress)?.Process is null
            )
        )
        {
            yield return $"The relay to {relay.Exit} counts as open, and {relay.Entry} is down.";
        }

        bool canRelay = world.Servers.Exists(server =>
            relays.Entries.Contains(server.Name) && server.ServesLatest && server.Faults.IsEmpty
        );
        foreach (Server exit in canRelay ? world.Exits : [])
        {
            if (
                exit is { IsConnected: true, Member: { DrainedUnixMs: 0 } node }
                && world.Censor.Banned.Contains(node.Address)
                && world.Fleet.Bans.IsStanding(node)
                && !relays.OpenTo(node).Any(relay => !world.Censor.Hinders(relay.EntryAddress))
            )
            {
                yield return $"{exit.Name} is banned, and has no relay that users reach.";
            }
        }
    }
}
