using System.Text.Json;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Puts together what the dashboard shows. Nothing in it changes by itself as time goes by. Safe to use from any thread.</summary>
internal sealed class LiveReader(NodeDescription node, StatusReader reader, IRaft raft, FleetState state)
{
    private const int MostIncidents = 12;
    private const int MostAnnouncements = 5;
    private const int MostDrawn = 24;
    private const double Milli = 1_000;

    /// <summary>All parts as of now.</summary>
    public LiveStatus Read()
    {
        RaftStatus status = raft.Status;
        FleetData fleet = state.View.Fleet;
        NodeView own = reader.Look(status);
        string domain = reader.DomainOf(fleet, own);
        FleetSummary summary = FleetSummary.Of(fleet, own);
        return new LiveStatus
        {
            ServedBy = node.Name,
            OtherDashboards = OtherDashboards(fleet),
            Verdict = StatusReader.Verdict(summary.Verdict),
            Problems = [.. summary.Problems.Select(StatusReader.Verdict)],
            Advice = reader.Advise(fleet, own),
            Raft = Votes(fleet, own),
            Servers = reader.Servers(fleet, summary, status),
            Vpn = StatusReader.Vpn(fleet, own),
            Rented = StatusReader.Rented(fleet),
            Operations = own.IsFresh ? [.. fleet.Operations.Values.Where(operation => operation.IsUnfinished).Select(operation => Describe(operation, domain))] : [],
            Domain = Domain(domain, fleet, own, summary),
            Countries = [.. fleet.Pools.Pools.Values.Where(pool => pool is { Name.Length: > 0, IsForUsers: false }).Select(pool =>
                new LiveCountry(pool.Name, StrategyWords.Of(fleet.Pools.StrategyOf(pool.Country)), pool.Least, [.. FleetPools.ServersOf(fleet, pool).Select(server => server.Name)]))],
            Announcements = [.. fleet.Announcements.Newest.TakeLast(MostAnnouncements).Reverse().Select(one => new LiveAnnouncement(one.Number, DateTimeOffset.FromUnixTimeMilliseconds(one.UnixMs), one.Text))],
            Networks = [.. fleet.Bans.Observers.Values.GroupBy(observer => (observer.Network, observer.Country)).Select(network => Network(network.Key.Network, network.Key.Country, [.. network], fleet))],
            Traffic = Traffic(fleet.Traffic),
            Mesh = Mesh(fleet),
            Incidents = [.. Story.Of(fleet, MostIncidents).Select(Incident)],
        };
    }

    // On most fleets every API listens on loopback, where another server's address leads back to this one.
    private string[] OtherDashboards(FleetData fleet)
    {
        string own = fleet.Nodes.GetValueOrDefault(node.Name)?.ApiAddress ?? "";
        return [.. fleet.Nodes.Values.Where(other => other.Name != node.Name && other.ApiAddress != own).Select(other => other.ApiAddress)];
    }

    private static VotesStatus Votes(FleetData fleet, NodeView own) => new(
        own.Leader,
        own.Term,
        [.. own.Members.Values],
        [
            .. own.Members.Where(member => member.Value == own.Name
                || (own.IsFresh && fleet.NodeByRaftId(member.Key) is { } node && fleet.Server(node).IsConnected))
                    .Select(member => member.Value),
        ],
        own.Members.Count / 2 + 1);

    private static LiveNetwork Network(string name, string country, Observer[] observers, FleetData fleet)
    {
        (FleetNode Node, Reach Reach)[] seen =
        [
            .. from node in fleet.Nodes.Values
               from observer in observers
               let reach = observer.Servers.GetValueOrDefault(node.Name)
               where reach is { IsKnown: true, IsDismissed: false } && reach.Address == node.Address
               select (node, reach),
        ];
        return new LiveNetwork(
            name,
            country.Length == 0 ? null : country,
            observers.All(observer => observer.BlindSinceUnixMs > 0),
            [.. seen.Where(one => one.Reach.BadRounds == 0).Select(one => one.Node.Name).Distinct()],
            [.. seen.Where(one => one.Reach.BadRounds > 0).DistinctBy(one => one.Node.Name).Select(one => new LiveBan(one.Node.Name, Ban.Word(one.Reach.Class), StatusReader.Moment(one.Reach.SinceUnixMs), one.Reach.Evidence))]);
    }

    private static LiveMesh? Mesh(FleetData fleet)
    {
        if (!fleet.Mesh.IsOn)
        {
            return null;
        }

        Dictionary<ulong, string> names = fleet.Nodes.Values.ToDictionary(server => server.RaftId, server => server.Name);
        return new LiveMesh(
            MeshReview.Describe(fleet),
            names.Count > MostDrawn ? [] : Links(fleet),
            [.. fleet.Mesh.Ways.Detours.Select(detour => (string[])[names[detour.From], .. fleet.Mesh.Ways.Path(detour.From, detour.To).Select(server => names[server])])]);
    }

    private static LiveMeshLink[] Links(FleetData fleet)
    {
        var table = LinkTable.Of(fleet);
        return
        [
            .. from one in fleet.Nodes.Values
               from other in fleet.Nodes.Values
               where string.CompareOrdinal(one.Name, other.Name) < 0
               let latency = table.LatencyOf(one.RaftId, other.RaftId)
               where latency is not null
               select new LiveMeshLink(one.Name, other.Name, latency.Value / Milli),
        ];
    }

    private static LiveTraffic? Traffic(FleetTraffic traffic)
    {
        if (traffic.Servers.IsEmpty)
        {
            return null;
        }

        History all = traffic.Servers.Values.SelectMany(server => (History[])[server.Up, server.Down]).Aggregate(History.None, (sum, one) => sum.Add(one, ServerTraffic.Hours));
        return new LiveTraffic(DateTimeOffset.FromUnixTimeMilliseconds(all.Newest * TimeSpan.MillisecondsPerHour), all.Counts);
    }

    private static LiveOperation Describe(Operation operation, string domain) => new(
        operation.Id,
        Title(operation.Subject, domain),
        DateTimeOffset.FromUnixTimeMilliseconds(operation.BegunUnixMs),
        operation.Attempt,
        operation.Note.Length == 0 ? null : operation.Note,
        StatusReader.Moment(operation.RetryUnixMs));

    private static LiveIncident Incident(Episode episode) => new(
        DateTimeOffset.FromUnixTimeMilliseconds(episode.TimeUnixMs),
        JsonNamingPolicy.CamelCase.ConvertName(episode.Kind.ToString()),
        episode.Text,
        episode.Outcome,
        episode.Server,
        StatusReader.Moment(episode.EndedUnixMs));

    private static string Title(OperationSubject subject, string domain)
    {
        string what = $"{subject.Address} of {subject.Node}";
        string place = subject.Domain.Length == 0 || subject.Domain == domain ? "DNS" : subject.Domain;
        return subject.Kind switch
        {
            OperationKind.AssignIp => $"Add {what} to {place}",
            OperationKind.AdoptIp => $"Adopt the record of {what} in {place}",
            OperationKind.RestoreIp => $"Restore the record of {what} in {place}",
            _ => $"Remove {what} from {place}",
        };
    }

    private static LiveDomain Domain(string name, FleetData fleet, NodeView own, FleetSummary summary)
    {
        // Without a leader nothing is planned.
        IEnumerable<ServerSummary> planned = own.IsFresh ? summary.Servers : [];
        List<ServerSummary> leaving =
        [
            .. planned.Where(server =>
                server.IsPublished && fleet.Server(fleet.Nodes[server.Name]).OutOfServiceReason != UnassignReason.Unspecified),
        ];
        IEnumerable<ServerSummary> coming = planned
            .Where(server => server is { IsPublished: false, IsByHand: false, State: ServerState.Healthy or ServerState.New })
            .Where(server => fleet.FindServer(server.Name) is not { HasPublicAddress: false })
            .Where(server => fleet.Nodes.GetValueOrDefault(server.Name) is not { } node || !Disclosure.IsPrivate(fleet, node));
        return new LiveDomain(
            name,
            fleet.Domain.Frozen.Length == 0 ? null : fleet.Domain.Frozen,
            fleet.Domain.Error.Length == 0 ? null : fleet.Domain.Error,
            [.. summary.Servers.Where(server => server.IsPublished).Except(leaving).Select(server => server.Name)],
            [
                .. leaving.Select(server => new LiveChange("−", server.Address, server.Name, server.Why)),
                .. coming.Select(server => new LiveChange("+", server.Address, server.Name, server.Why)),
            ]);
    }
}
