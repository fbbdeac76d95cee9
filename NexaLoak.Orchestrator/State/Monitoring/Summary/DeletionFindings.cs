using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Reports deletions that are planned, held back or stuck.</summary>
internal static class DeletionFindings
{
    /// <summary>After this time an unfinished deletion needs the operator.</summary>
    public const long StuckMs = 10 * TimeSpan.MillisecondsPerMinute;

    // What a pause or the limit of deletions leaves to the operator.
    private static readonly string?[] Decisions =
        ["unknown_server", "address_orphaned", "provisioning_unfinished", "replaced_not_deleted", "missing_after_restore"];

    /// <summary>How much of the deletion limit is used; <c>null</c> without a cloud config.</summary>
    public static string? Describe(FleetData fleet, ulong term, long nowUnixMs)
    {
        FleetDeletions deletions = fleet.Machines.Deletions;
        return fleet.Machines.Limits is null ? null
            : DeletionRules.ArePaused(fleet, term) ? "paused since a restore or recovery, until 'nexaloak clouds allow-deletions'"
            : DeletionRules.AreReplicated(fleet) ? $"{deletions.WithinHour(nowUnixMs).Count} of {deletions.PerHour} in the last hour"
            : $"at most {deletions.PerHour} an hour, counted by the leader until the upgrade is finished";
    }

    /// <summary>The unknown servers, for display. Until an upgrade is finished the state has only their handles.</summary>
    public static IEnumerable<UnknownServer> UnknownServers(FleetData fleet) => fleet.Machines.Deletions.Unknown.Values.Concat(
        from orphan in fleet.Machines.Orphans
        let parts = orphan.Key.Split('/', 2)
        select new UnknownServer("", parts[1], parts[0], "", "")
        {
            Decision = InterimDecisions.ShownFor(fleet, orphan.Key), SinceUnixMs = orphan.Value,
        });

    /// <summary>The findings.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        string? obstacle = DeletionRules.WhyNot(fleet, view.Term, view.NowUnixMs);
        Verdict[] findings =
        [
            .. UnknownServers(fleet).Select(server => Unknown(server, obstacle, view)).OfType<Verdict>(),
            .. fleet.Machines.Machines.Values.Select(machine => Provisioned(fleet, machine, view.NowUnixMs)).OfType<Verdict>(),
            .. obstacle is null ? [] : Superseded(fleet, view.MostPublished),
            .. CostFindings.OrphanedAddresses(fleet, obstacle, view),
            .. DeletionRules.ArePaused(fleet, view.Term) ? JoinedLater(fleet, view.Term) : [],
        ];
        Verdict[] held = [.. findings.Where(finding => obstacle is not null && Decisions.Contains(finding.Problem.Code))];

        // The decisions come first, because the fleet deletes what is undecided once it may.
        Message remedy = Message.Join(" ", [.. held.Select(one => Message.Join(". ", one.Problem, one.Remedy)), obstacle ?? ""]);
        Message action = Message.Join(" ", held.Select(one => one.Action).Where(one => one.Text != obstacle));
        Message problem = Message.Of("deletions_on_hold", $"Automatic deletions are on hold");
        return held.Length == 0 ? findings
            : [.. findings.Except(held), new Verdict(VerdictLevel.NeedsYou, problem, 0, action, remedy) { Parts = held }];
    }

    /// <summary>Why a deletion is stuck, as part of a sentence.</summary>
    public static Message Cause(string error) => error.Length > 0 ? error : Message.Of("still_listed", $"the provider still lists it");

    /// <summary>The finding for a server or an address that the fleet deletes after the grace period, if nothing prevents it.</summary>
    public static Verdict Undecided(Message problem, long sinceUnixMs, string title, string handle, Message? obstacle, NodeView view)
    {
        var decide = Message.Of("keep_or_delete",
            $"Run {Advised.KeepCloudServer(handle):keep} or {Advised.DeleteCloudServer(handle):delete}.");
        var action = Message.Of("will_be_deleted", $"{title:name} will be deleted.");
        return obstacle is null
            ? new Wait(problem, sinceUnixMs, action, view.OrphanGraceMs + StuckMs, decide) { Advice = decide }.At(view.NowUnixMs)
            : new Verdict(VerdictLevel.NeedsYou, problem, sinceUnixMs, obstacle, decide);
    }

    private static Verdict? Unknown(UnknownServer server, string? obstacle, NodeView view) => server.Decision switch
    {
        ServerDecision.None => Undecided(
            Message.Of("unknown_server", $"The fleet has no record of the server {server.Title:server}, which carries its labels"),
            server.SinceUnixMs, server.Title, server.Handle,
            obstacle is null ? null : Message.Of("keeps_running", $"{server.Title:server} keeps running."), view),
        ServerDecision.Keep => null,
        _ => Deletion(server.Title, server.SinceUnixMs, server.Error, "").At(view.NowUnixMs),
    };

    private static Verdict? Provisioned(FleetData fleet, Machine machine, long nowUnixMs) => machine switch
    {
        { Stage: MachineStage.Deleting } =>
            Deletion(machine.Name, machine.StageUnixMs, machine.Note,
                Message.Of("then_forget", $" and run {Advised.ForgetCloudServer(machine.Name):forget}")).At(nowUnixMs),
        { IsComing: true } when MachineMembers.IsNameTaken(fleet, machine) => new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("name_taken", $"Another server joined as {machine.Name:server} while the fleet provisioned one of that name"), 0, "",
            Message.Of("join_under_other_name",
                $"Run {Advised.RemoveServer(machine.Name):remove}, which also cancels the order, and join your server under another "
                    + $"name.")),
        { IsComing: true } when machine.Note.StartsWith(DeletionRules.HeldNote, StringComparison.Ordinal) => new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("provisioning_unfinished", $"Provisioning {machine.Name:server} did not finish"), machine.StageUnixMs, "",
            Message.Of("delete_unless_used", $"Run {Advised.DeleteCloudServer(machine.Name):delete} unless it has users.")),
        _ => null,
    };

    private static Wait Deletion(string server, long sinceUnixMs, string error, Message then) => new(
        Message.Of("being_deleted", $"{server:server} is being deleted"),
        sinceUnixMs,
        Words.Sentence(error),
        StuckMs,
        Message.Of("delete_server", $"Fix the cause ({Cause(error):error}), "
            + $"or delete the server and its addresses at the provider{then:then}."))
    {
        OverdueProblem = Message.Of("deletion_stuck", $"The deletion of {server:server} is stuck, and it may still be billed"),
        OverdueAction = Message.Of("keeps_trying", $"The fleet keeps trying."),
    };

    private static IEnumerable<Verdict> Superseded(FleetData fleet, int mostPublished) =>
        from pair in MachineMembers.Superseded(fleet, mostPublished)
        where !pair.Successor.IsRequested
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("replaced_not_deleted",
                $"{pair.Member.Name:server} was replaced, but is not deleted"), pair.Successor.ServedUnixMs, "",
            Message.Of("remove_now", $"{Advised.RemoveServer(pair.Member.Name):remove} deletes it now."));

    // No provider lists an operator's own servers. Their DNS records are the only trace of those that joined after the backup.
    private static IEnumerable<Verdict> JoinedLater(FleetData fleet, ulong term) =>
        from record in fleet.Operations.Values
            .Where(operation => operation.Reason == UnassignReason.Stale && operation.Term + QuorumRecovery.TermGap > term)
            .Select(operation => (operation.Subject.Node, operation.Subject.Address, operation.BegunUnixMs))
            .DistinctBy(removed => removed.Node)
        where !fleet.Nodes.ContainsKey(record.Node) && fleet.NodeByAddress(record.Address) is null
            && !fleet.Incidents.Exists(incident => incident.Kind == IncidentKind.Removed && incident.Node == record.Node)
            && !fleet.Machines.Deletions.Unknown.Values.Any(server => server.Address == record.Address || server.Name == record.Node)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("missing_after_restore",
                $"The restored state has no record of {record.Node:server} ({record.Address:address})"), record.BegunUnixMs,
            Message.Of("serves_old_users", $"If {record.Node:server} is still running, it serves the users that it last received."),
            Message.Of("join_again", $"To make {record.Node:server} a member, join it again with {Advised.JoinServer():join}."));
}
