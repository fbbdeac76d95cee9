using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with the domain.</summary>
internal static class DomainFindings
{
    // Time for the DNS provider to get over a weakness of its own.
    private const long PatienceMs = 120_000;

    /// <summary>How long a change may take to reach DNS.</summary>
    public const long ChangeLimitMs = 600_000;

    /// <summary>What there is to say beyond the servers' own troubles.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        List<ServerSummary> healthy = [.. servers.Where(server => server.State == ServerState.Healthy)];

        // Records of somebody else have notes too, and a finding of their own.
        healthy.RemoveAll(server => fleet.Names.Found.Any(found => found.Address == server.Address));

        // The domain never names them.
        healthy.RemoveAll(server => !fleet.Server(fleet.Nodes[server.Name]).HasPublicAddress);
        healthy.RemoveAll(server => Disclosure.IsPrivate(fleet, fleet.Nodes[server.Name]));
        healthy.RemoveAll(server => fleet.IsDrainedForRestart(server.Name));
        List<ServerSummary> noted = [.. healthy.Where(server => NoteOf(fleet, server) is not null)];
        List<ServerSummary> waiting = fleet.Published.Count >= view.MostPublished ? [] : [.. healthy.Where(server => !server.IsPublished).Except(noted)];
        if (noted.Count > 0)
        {
            yield return Noted(fleet, noted);
        }

        foreach (IGrouping<bool, FoundRecord> found in fleet.Names.Found.GroupBy(found => found.IsWanted))
        {
            Message names = Message.List([.. found.Select(record => record.Name).Distinct(StringComparer.Ordinal)]);
            Message targets = Message.List(
                [.. found.Select(record => fleet.NodeByRecord(record.Address)?.Name ?? record.Address).Distinct().Order(StringComparer.Ordinal)]);
            yield return found.Key ? Adopted(view, targets, names) : Found(targets, names);
        }

        string[] unreachable = [.. fleet.Ipv6.Keys.Where(server => Ipv6Probes.StateOf(fleet, server) == ServiceState.Down)];
        if (unreachable.Length > 0)
        {
            yield return Ipv6Unreachable(fleet, unreachable).As(FindingKind.Ipv6, unreachable);
        }

        if (fleet.Domain.Frozen.Length > 0 && (fleet.Domain.Frozen != RemovalGuard.KeepsBanned || DrainedResort(fleet) is not null))
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("dns_suspended", $"DNS updates are suspended"),
                0,
                Words.Sentence(fleet.Domain.Frozen),
                HowToResume(fleet)).As(DrainedResort(fleet) is null ? FindingKind.DnsSuspended : FindingKind.Independent);
        }

        string leader = view.Leader ?? view.Name;
        Operation? failed = fleet.Operations.Values.FirstOrDefault(operation => operation.State == OperationState.Failed);
        if (fleet.Domain.Error.Length > 0 || failed is not null)
        {
            string error = fleet.Domain.Error.Length > 0 ? fleet.Domain.Error : failed!.Note;
            yield return Refused(fleet.Domain, failed, error, leader, view.NowUnixMs).As(DnsErrors.KindOf(error), leader);
        }
        else if (waiting.Count > 0)
        {
            Message names = ServerFindings.Names(waiting);
            yield return new Wait(
                Message.Of("not_in_dns_yet", $"{names:servers} {ServerFindings.Are(waiting)} not in DNS yet"),
                waiting.Min(server => view.StartOf(ObservedWaits.Publication(fleet, server.Name))),
                Message.Of("will_be_added", $"{names:servers} will be added."),
                ChangeLimitMs,
                Wait.SeeLog(leader)).At(view.NowUnixMs).As(FindingKind.DnsPending);
        }
    }

    private static FleetNode? DrainedResort(FleetData fleet) => fleet.Nodes.Values
        .Where(node => fleet.Server(node).IsLeaving ? Removals.IsPaused(fleet, node) : Removals.IsLastResort(fleet, node))
        .MinBy(node => fleet.Server(node).IsLeaving);

    private static Message HowToResume(FleetData fleet) =>
        DrainedResort(fleet) is { } drained
            ? Message.Of("undrain_working", $"A drained server works. To send users to it, run {Advised.Undrain(drained.Name):undrain}.")
        : fleet.Domain.Frozen.Contains(DnsErrors.NewerTerm, StringComparison.Ordinal)
            ? Message.Of("stop_old_fleet",
                $"If the fleet was restored or recovered on another server, this one may have newer users. Save them with "
                    + $"{Advised.ExportUsers():export} here, import that file there, and stop this server. If this fleet's data was "
                    + $"lost, run 'nexaloak up --restore', or delete its old DNS records.")
            : Message.Of("resume_dns", $"Fix the cause to resume DNS updates.");

    private static string? NoteOf(FleetData fleet, ServerSummary server) => fleet.Names.Notes
        .Where(note => fleet.NodeByRecord(note.Key)?.Name == server.Name && !fleet.Names.Found.Exists(found => found.Address == note.Key))
        .Select(note => note.Value)
        .FirstOrDefault();

    private static Verdict Ipv6Unreachable(FleetData fleet, string[] servers)
    {
        Message probers = Message.List([.. servers.SelectMany(server => Ipv6Probes.ProbersOf(fleet, server)).Distinct()]);
        IEnumerable<Message> proofs =
            from node in servers.Select(server => fleet.Nodes[server])
            where node.MustProveIpv6
            select Message.Of("prove_ipv6",
                $"{node.Name:server} must prove its key at its new address {node.LastIpv6:address}: "
                + $"open TCP port {FleetEndpoints.PortOf(fleet, node):port} there.");
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("ipv6_unreachable", $"{Message.List(servers):servers} cannot be reached over IPv6"),
            0,
            Message.Of("ipv6_not_published", $"The probes from {probers:servers} fail, so these IPv6 addresses are not published."),
            Message.Join(" ", proofs.Append(Message.Of("fix_ipv6",
                $"Check the IPv6 route and firewall at both ends, or remove 'ipv6' from the faulty server's config."))));
    }

    private static Verdict Noted(FleetData fleet, List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        Message.Of("dns_records_wrong", $"The DNS records of {ServerFindings.Names(servers):servers} are incorrect"),
        0,
        string.Join(' ', servers.Select(server => $"{server.Name}: {Words.Sentence(NoteOf(fleet, server)!)}")),
        Message.Of("correct_records", $"Correct these records at the DNS provider."));

    private static Verdict Found(Message servers, Message names) => new(
        VerdictLevel.NeedsYou,
        Message.Of("unmanaged_records", $"Unmanaged DNS records point to {servers:servers}"),
        0,
        Message.Of("records_unchanged", $"The fleet does not change these records at {names:names}."),
        Message.Of("adopt_records", $"To let the fleet manage them, run {Advised.AdoptRecords():adopt}."));

    private static Verdict Adopted(NodeView view, Message servers, Message names) => new Wait(
        Message.Of("adopting_records", $"The fleet is adopting the DNS records of {servers:servers}"),
        view.StartOf(ObservedWaits.Adoption),
        Message.Of("stay_published", $"They stay published at {names:names} meanwhile."),
        ChangeLimitMs,
        Wait.SeeLog(view.Leader ?? view.Name)).At(view.NowUnixMs);

    private static Verdict Refused(DomainStatus domain, Operation? failed, string error, string leader, long nowUnixMs)
    {
        long since = domain.FailingSinceUnixMs != 0 ? domain.FailingSinceUnixMs : failed?.BegunUnixMs ?? 0;
        Message doing = Message.Of("leader_retrying", $"The leader keeps retrying: {Words.Sentence(error):error}");
        Message remedy = DnsErrors.Remedy(error, leader) ?? Message.Of("fix_dns_error", $"Fix the error that the DNS provider reports.");
        var wait = new Wait(Message.Of("dns_failing_briefly", $"DNS cannot be updated at the moment"), since, doing, PatienceMs, remedy)
        {
            OverdueProblem = Message.Of("dns_failing", $"DNS cannot be updated"),
            Advice = Message.Of("wait_minutes", $"Nothing, if it recovers within minutes. Otherwise: {remedy:remedy}"),
        };

        // The leader reports the start of a failure right after its text. Until then, no time has passed.
        return domain.NeedsOperator
            ? new Verdict(VerdictLevel.NeedsYou, wait.OverdueProblem, since, doing, remedy)
            : wait.At(since == 0 ? since : nowUnixMs);
    }
}
