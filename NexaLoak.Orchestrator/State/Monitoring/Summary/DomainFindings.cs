using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with the domain.</summary>
internal static class DomainFindings
{
    // Time for the DNS provider to get over a weakness of its own.
    private const long PatienceMs = 120_000;

    /// <summary>What there is to say beyond the servers' own troubles.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        List<ServerSummary> healthy = [.. servers.Where(server => server.State == ServerState.Healthy)];

        // Records of somebody else have notes too, and a finding of their own.
        healthy.RemoveAll(server => fleet.Names.Found.Any(found => found.Address == server.Address));

        // The domain never names them.
        healthy.RemoveAll(server => fleet.Nodes[server.Name].IsBehindNat);
        healthy.RemoveAll(server => fleet.IsDrainedForRestart(server.Name));
        List<ServerSummary> noted = [.. healthy.Where(server => fleet.Names.Notes.ContainsKey(server.Address))];
        List<ServerSummary> waiting = fleet.Published.Count >= view.MostPublished ? [] : [.. healthy.Where(server => !server.IsPublished).Except(noted)];
        if (noted.Count > 0)
        {
            yield return Noted(fleet, noted);
        }

        foreach (IGrouping<bool, FoundRecord> found in fleet.Names.Found.GroupBy(found => found.IsWanted))
        {
            string names = Words.List([.. found.Select(record => record.Name).Distinct(StringComparer.Ordinal)]);
            string targets = Words.List(
                [.. found.Select(record => fleet.NodeByAddress(record.Address)?.Name ?? record.Address).Distinct().Order(StringComparer.Ordinal)]);
            yield return found.Key ? Adopted(targets, names) : Found(targets, names);
        }

        if (fleet.Domain.Frozen.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                "Changes of the domain are held back",
                0,
                Words.Sentence(fleet.Domain.Frozen),
                "Put right what holds back the changes of the domain.");
        }

        Operation? failed = fleet.Operations.Values.FirstOrDefault(operation => operation.State == OperationState.Failed);
        if (fleet.Domain.Error.Length > 0 || failed is not null)
        {
            yield return Refused(fleet.Domain, failed, view.NowUnixMs);
        }
        else if (waiting.Count > 0)
        {
            string names = ServerFindings.Names(waiting);
            yield return new Verdict(
                VerdictLevel.Handled,
                $"{names} {ServerFindings.Are(waiting)} not in the domain yet",
                waiting.Min(server => server.SinceUnixMs),
                $"{names} will be added.",
                Findings.NothingToDo);
        }
    }

    private static Verdict Noted(FleetData fleet, List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        $"The domain does not show {ServerFindings.Names(servers)} as it should",
        0,
        string.Join(' ', servers.Select(server => $"{server.Name}: {Words.Sentence(fleet.Names.Notes[server.Address])}")),
        "Put right what the domain holds.");

    private static Verdict Found(string servers, string names) => new(
        VerdictLevel.NeedsYou,
        $"Somebody else's records lead to {servers}",
        0,
        $"The fleet leaves these records at {names} alone.",
        "Let the fleet take them over with 'nexaloak dns adopt'.");

    private static Verdict Adopted(string servers, string names) => new(
        VerdictLevel.Handled, $"The fleet takes over the records of {servers}", 0, $"They stay at {names} all the while.", Findings.NothingToDo);

    private static Verdict Refused(DomainStatus domain, Operation? failed, long nowUnixMs)
    {
        long since = domain.FailingSinceUnixMs != 0 ? domain.FailingSinceUnixMs : failed?.BegunUnixMs ?? 0;
        bool isLasting = domain.NeedsOperator || (since != 0 && nowUnixMs - since > PatienceMs);
        string doing = $"The leader tries again and again: {Words.Sentence(domain.Error.Length > 0 ? domain.Error : failed!.Note)}";
        const string Remedy = "Put right what the DNS provider complains about.";
        return isLasting
            ? new Verdict(VerdictLevel.NeedsYou, "The domain can't be changed", since, doing, Remedy)
            : new Verdict(
                VerdictLevel.Handled, "The domain can't be changed at the moment", since, doing, $"Nothing, if it passes within minutes. Else: {Remedy}");
    }
}
