using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns.Operations;

/// <summary>Commands about effects outside the cluster.</summary>
internal static class OperationCommands
{
    /// <summary>The leader states what it is about to do; answers with the operation's id.</summary>
    public static Transition Begin(FleetData fleet, BeginOperation begin, CommandOrigin origin)
    {
        if (SubjectOf(begin) is not { } subject)
        {
            return Transition.Refused(fleet, "This version does not support the operation type.");
        }

        UnassignReason reason = begin.UnassignIp?.Reason ?? UnassignReason.Unspecified;
        if (WhyNotBegin(fleet, subject, reason) is { } refusal)
        {
            return Transition.Refused(fleet, refusal);
        }

        Operation operation = fleet.UnfinishedOn(subject) is { } earlier ? Resume(earlier, reason, origin) : New(fleet, subject, reason, origin);
        FleetData next = fleet with
        {
            Operations = fleet.Operations.SetItem(operation.Generation, operation),
            OperationsBegun = Math.Max(fleet.OperationsBegun, operation.Generation),
        };
        return new Transition(next, new CommandReply { Accepted = true, OperationId = operation.Id });
    }

    /// <summary>The leader states what became of an operation.</summary>
    public static Transition Complete(FleetData fleet, CompleteOperation complete, CommandOrigin origin)
    {
        Operation? operation = fleet.Operations.Values.LastOrDefault(candidate => candidate.Id == complete.OperationId);
        if (operation is null)
        {
            return Transition.Refused(fleet, "No such operation.");
        }

        if (!operation.IsUnfinished)
        {
            return Transition.Refused(fleet, $"Operation {operation.Id} is finished: {operation.State}.");
        }

        Operation? outcome = Outcome(operation, complete, origin);
        if (outcome is null)
        {
            return Transition.Refused(fleet, $"This version does not support the outcome of operation {operation.Id}.");
        }

        FleetData next = fleet with { Operations = fleet.Operations.SetItem(outcome.Generation, outcome) };
        if (outcome.State == OperationState.Done)
        {
            next = WithEffect(next, outcome, origin);
        }

        return Transition.Accepted(WithoutOldest(next));
    }

    private static OperationSubject? SubjectOf(BeginOperation begin) => begin.IntentCase switch
    {
        BeginOperation.IntentOneofCase.AssignIp =>
            new OperationSubject(OperationKind.AssignIp, begin.AssignIp.Node, begin.AssignIp.Address, "") { Domain = begin.AssignIp.Domain },
        BeginOperation.IntentOneofCase.UnassignIp => new OperationSubject(
            OperationKind.UnassignIp, begin.UnassignIp.Node, begin.UnassignIp.Address, begin.UnassignIp.RecordId) { Domain = begin.UnassignIp.Domain },
        BeginOperation.IntentOneofCase.AdoptIp => Amended(OperationKind.AdoptIp, begin.AdoptIp),
        BeginOperation.IntentOneofCase.RestoreIp => Amended(OperationKind.RestoreIp, begin.RestoreIp),
        _ => null,
    };

    private static OperationSubject Amended(OperationKind kind, AmendIp amend) =>
        new(kind, amend.Node, amend.Address, amend.RecordId) { Domain = amend.Domain };

    private static string? WhyNotBegin(FleetData fleet, OperationSubject subject, UnassignReason reason)
    {
        if (!FleetRules.IsName(subject.Node) || !fleet.AcceptsRecordAddress(subject.Address) || !FleetRules.IsText(subject.RecordId))
        {
            return "The operation's node, address or record is malformed.";
        }

        if (subject.Domain.Length > 0 && !fleet.Names.IsKnown(subject.Domain))
        {
            return "The fleet does not serve the operation's domain.";
        }

        if (subject.Kind is OperationKind.AssignIp or OperationKind.AdoptIp && fleet.NodeByRecord(subject.Address)?.Name != subject.Node)
        {
            return $"{subject.Address} is not the address of node {subject.Node}.";
        }

        if (subject.Kind == OperationKind.UnassignIp && (subject.RecordId.Length == 0 || !IsReason(fleet, reason)))
        {
            return "Deleting a record requires its ID and a reason.";
        }

        if (subject.Kind is OperationKind.AdoptIp or OperationKind.RestoreIp
            && (subject.RecordId.Length == 0 || !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.AdoptRecords)))
        {
            return "Updating a record requires its ID, and a version that supports updates on every node.";
        }

        int unfinished = fleet.Operations.Values.Count(operation => operation.IsUnfinished);
        return unfinished >= FleetLimits.UnfinishedOperations && fleet.UnfinishedOn(subject) is null
            ? $"{FleetLimits.UnfinishedOperations} operations are unfinished, which is the limit."
            : null;
    }

    private static bool IsReason(FleetData fleet, UnassignReason reason) => reason switch
    {
        UnassignReason.Crashed or UnassignReason.Stale or UnassignReason.Duplicate => true,
        UnassignReason.ServiceDown => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.JudgeService),
        UnassignReason.Drained => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DrainNode),
        UnassignReason.Banned => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.JudgeBan),
        UnassignReason.Retired => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RetireName),
        _ => false,
    };

    private static Operation New(FleetData fleet, OperationSubject subject, UnassignReason reason, CommandOrigin origin)
    {
        ulong generation = fleet.OperationsBegun + 1;
        return new Operation
        {
            Generation = generation,
            Id = subject.OperationId(generation),
            Subject = subject,
            Reason = reason,
            State = OperationState.Running,
            Term = origin.Term,
            Attempt = 1,
            BegunUnixMs = origin.TimeUnixMs,
            ChangedUnixMs = origin.TimeUnixMs,
        };
    }

    private static Operation Resume(Operation earlier, UnassignReason reason, CommandOrigin origin) => earlier with
    {
        Reason = reason,
        State = OperationState.Running,
        Term = origin.Term,
        Attempt = earlier.Attempt + 1,
        ChangedUnixMs = origin.TimeUnixMs,
        RetryUnixMs = 0,
        Note = "",
    };

    private static Operation? Outcome(Operation operation, CompleteOperation complete, CommandOrigin origin)
    {
        Operation changed = operation with { ChangedUnixMs = origin.TimeUnixMs, RetryUnixMs = 0, Note = "" };
        return complete.OutcomeCase switch
        {
            CompleteOperation.OutcomeOneofCase.Done => changed with { State = OperationState.Done },
            CompleteOperation.OutcomeOneofCase.Failed when complete.Failed is var failed
                && FleetRules.IsText(failed.Error) && FleetRules.IsTime(failed.RetryUnixMs) =>
                changed with { State = OperationState.Failed, Note = failed.Error, RetryUnixMs = failed.RetryUnixMs },
            CompleteOperation.OutcomeOneofCase.Abandoned when FleetRules.IsText(complete.Abandoned.Reason) =>
                changed with { State = OperationState.Abandoned, Note = complete.Abandoned.Reason },
            _ => null,
        };
    }

    private static FleetData WithEffect(FleetData fleet, Operation done, CommandOrigin origin)
    {
        (OperationKind kind, string node, string address, _) = done.Subject;

        // What is published is the main name's A records; and without a duplicate the address is still there.
        string main = fleet.MainName(fleet.Names.Configured.GetValueOrDefault(fleet.NodeByRaftId(origin.Proposer)?.Name ?? "", ""));
        if ((done.Subject.Domain.Length > 0 && done.Subject.Domain != main) || done.Reason == UnassignReason.Duplicate
            || FleetRules.IsIpv6(address))
        {
            return fleet;
        }

        return kind == OperationKind.UnassignIp
            ? (fleet with { Published = fleet.Published.Remove(address) }).WithIncident(IncidentKind.Unassigned, origin.TimeUnixMs, node, address)
            : kind == OperationKind.RestoreIp ? Publish()
            : Publish().WithIncident(kind == OperationKind.AdoptIp ? IncidentKind.Adopted : IncidentKind.Assigned, origin.TimeUnixMs, node, address);

        FleetData Publish() => fleet with { Published = fleet.Published.SetItem(address, new PublishedAddress(node, done.Term)) };
    }

    private static FleetData WithoutOldest(FleetData fleet)
    {
        int surplus = fleet.Operations.Values.Count(operation => !operation.IsUnfinished) - FleetLimits.FinishedOperations;
        return surplus <= 0
            ? fleet
            : fleet with
            {
                Operations = fleet.Operations.RemoveRange(
                    fleet.Operations.Values.Where(operation => !operation.IsUnfinished).Take(surplus).Select(operation => operation.Generation)),
            };
    }
}
