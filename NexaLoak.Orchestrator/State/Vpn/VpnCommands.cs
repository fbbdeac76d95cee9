using System.Text;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>Commands about the configuration of the VPN services.</summary>
internal static class VpnCommands
{
    /// <summary>An operator sets the document. What it says is checked by the node that he asked: all versions must judge alike here, so only its size counts.</summary>
    public static Transition Set(
        FleetData fleet, SetVpnConfiguration set, CommandOrigin origin, bool isForced = false, ConfigInputs? inputs = null)
    {
        inputs ??= VpnDocument.None.Inputs;
        if (set.Document.Length == 0 || Encoding.UTF8.GetByteCount(set.Document) > VpnDocument.MaxBytes)
        {
            return Transition.Invalid(fleet, $"A VPN config must be 1 to {VpnDocument.MaxBytes} bytes.");
        }

        if (!FleetRules.IsText(set.Author))
        {
            return Transition.Refused(fleet, "The author's name is too long, or not on one line.");
        }

        if (set.Document == fleet.LatestDocument.Text && inputs.Equals(fleet.LatestDocument.Inputs))
        {
            return Transition.Accepted(fleet);
        }

        if (set.Replaces != fleet.LatestDocument.Version)
        {
            return Transition.Refused(fleet,
                $"The VPN config was meant to replace version {set.Replaces}, but the fleet has version {fleet.LatestDocument.Version}.");
        }

        var document = new VpnDocument
        {
            Version = fleet.LastDocumentVersion + 1,
            Text = set.Document,
            Inputs = inputs,
            Names = fleet.LatestDocument.Version > 0 ? fleet.LatestDocument.Names : FirstNames(fleet, set.Domain),
            Author = set.Author,
            Node = fleet.NodeByRaftId(origin.Proposer)?.Name ?? "",
            SetUnixMs = origin.TimeUnixMs,
            SameLinksSinceUnixMs = set.KeepsLinks && FleetVersion.IsActive(fleet, 7) ? fleet.LatestDocument.LinksSetUnixMs : 0,
            IsForced = isForced,
        };
        return Transition.Accepted(Queue(fleet, document));
    }

    /// <summary>The leader changes the names that servers accept. That is a new version of the same config, and is rolled out.</summary>
    public static Transition UseNames(FleetData fleet, UseNames use, CommandOrigin origin)
    {
        if (use.Names.Count == 0 || use.Names.Distinct().Count() != use.Names.Count || use.Names.Except(fleet.CommonNames).Any())
        {
            return Transition.Refused(fleet, "The list is empty, repeats a name, or has one that the fleet does not serve.");
        }

        if (fleet.Vpn.Version == 0 || fleet.VpnRollout.IsActive || VpnRevisions.HasQueued(fleet))
        {
            return Transition.Refused(fleet, "The fleet has no VPN config, or another change is being rolled out.");
        }

        if (use.Names.SequenceEqual(fleet.Vpn.Names))
        {
            return Transition.Accepted(fleet);
        }

        // Before the first list, any served name may have been the main one.
        IEnumerable<KeyValuePair<string, long>> former = (fleet.Vpn.Names.Count > 0 ? fleet.Vpn.Names.Take(1) : use.Names)
            .Intersect(use.Names.Skip(1))
            .Select(name => KeyValuePair.Create(name, origin.TimeUnixMs));
        FleetData next = fleet with { Names = fleet.Names with { Former = fleet.Names.Former.SetItems(former) } };
        return Transition.Accepted(Queue(next, fleet.Vpn with { Version = fleet.LastDocumentVersion + 1, Names = use.Names.ToArray() }));
    }

    /// <summary>A node tells how its service uses the document.</summary>
    public static Transition Report(FleetData fleet, ReportDocument report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, "The node is not registered.");
        }

        if (report.Version > fleet.LastDocumentVersion || !FleetRules.IsText(report.Refusal))
        {
            return Transition.Refused(fleet, "The fleet has no such VPN config, or the reason is too long or not on one line.");
        }

        var use = new DocumentUse(report.Version, report.Refusal);
        return Transition.Accepted(fleet with
        {
            DocumentUses = use == DocumentUse.None ? fleet.DocumentUses.Remove(node.Name) : fleet.DocumentUses.SetItem(node.Name, use),
        });
    }

    private static FleetData Queue(FleetData fleet, VpnDocument document) =>
        VpnRevisions.NeedRollout(fleet) || fleet.VpnRollout.Document is not null
            ? fleet with { VpnRollout = fleet.VpnRollout with { QueuedDocument = document, LastVersion = document.Version } }
            : fleet with { Vpn = document };

    private static string[] FirstNames(FleetData fleet, string configured) =>
        fleet.Names.Primary.Length > 0 ? [fleet.Names.Primary]
        : CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetName) && DomainName.IsValid(configured) ? [configured]
        : [];
}
