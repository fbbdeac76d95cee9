using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>One change of a served name that the plan asks for.</summary>
/// <param name="Subject">What is done, and to what.</param>
/// <param name="Record">The record to delete or to change; <c>null</c> for an assignment.</param>
/// <param name="Reason">Why it is deleted; unspecified for other changes.</param>
internal sealed record DomainChange(OperationSubject Subject, DomainRecord? Record, UnassignReason Reason)
{
    /// <summary>Adds a record for a node.</summary>
    public static DomainChange Assign(FleetNode node, string address, string domain) =>
        new(new OperationSubject(OperationKind.AssignIp, node.Name, address, "") { Domain = domain }, null, UnassignReason.Unspecified);

    /// <summary>Takes over a record of somebody else.</summary>
    public static DomainChange Adopt(DomainRecord record, FleetNode node, string domain) =>
        Amend(OperationKind.AdoptIp, record, node.Name, domain);

    /// <summary>Sets a record that is ours back to how it was made.</summary>
    public static DomainChange Restore(DomainRecord record, string domain) => Amend(OperationKind.RestoreIp, record, record.Owner!.Node, domain);

    /// <summary>Deletes a record that is ours.</summary>
    public static DomainChange Unassign(DomainRecord record, UnassignReason reason, string domain) => new(
        new OperationSubject(OperationKind.UnassignIp, record.Owner!.Node, record.Address, record.Id) { Domain = domain }, record, reason);

    /// <summary>The intent to commit before the change is made.</summary>
    public BeginOperation Intent()
    {
        (OperationKind kind, string node, string address, string record) = Subject;
        var amend = new AmendIp { Node = node, Address = address, RecordId = record, Domain = Subject.Domain };
        return kind switch
        {
            OperationKind.AssignIp => new BeginOperation { AssignIp = new AssignIp { Node = node, Address = address, Domain = Subject.Domain } },
            OperationKind.AdoptIp => new BeginOperation { AdoptIp = amend },
            OperationKind.RestoreIp => new BeginOperation { RestoreIp = amend },
            _ => new BeginOperation
            {
                UnassignIp = new UnassignIp { Node = node, Address = address, RecordId = record, Reason = Reason, Domain = Subject.Domain },
            },
        };
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        string place = Subject.Domain.Length == 0 ? "" : $" at {Subject.Domain}";
        return Subject.Kind switch
        {
            OperationKind.AssignIp => $"assign {Subject.Address} to {Subject.Node}{place}",
            OperationKind.AdoptIp => $"adopt {Subject.Address} for {Subject.Node}{place}, record {Subject.RecordId}",
            OperationKind.RestoreIp => $"restore {Subject.Address} of {Subject.Node}{place}, record {Subject.RecordId}",
            _ => $"unassign {Subject.Address} of {Subject.Node}{place}, record {Subject.RecordId} ({Reason})",
        };
    }

    private static DomainChange Amend(OperationKind kind, DomainRecord record, string node, string domain) =>
        new(new OperationSubject(kind, node, record.Address, record.Id) { Domain = domain }, record, UnassignReason.Unspecified);
}
