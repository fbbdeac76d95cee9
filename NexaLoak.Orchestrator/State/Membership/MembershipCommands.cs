using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Commands about who votes and who may, and what servers say of themselves.</summary>
internal static class MembershipCommands
{
    /// <summary>A server describes itself.</summary>
    public static Transition Describe(FleetData fleet, DescribeNode description, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        bool isSound = FleetRules.IsText(description.FleetAddress) && FleetRules.IsText(description.Version) && FleetRules.IsText(description.Package) && IsLabel(description.Architecture) && IsLabel(description.Country) && IsLabel(description.Provider)
            && description.Key.Length <= FleetLimits.KeyBytes && description.SealKey.Length <= FleetLimits.KeyBytes && FleetRules.IsTime(description.CertificateExpiresUnixMs)
            && description.Certificate.Length <= FleetLimits.CertificateLength && description.Revocation.Length <= FleetLimits.CertificateLength;
        if (!isSound)
        {
            return Transition.Refused(fleet, "The server's profile has a field that is too long or malformed.");
        }

        var profile = ServerProfile.From(description);
        return fleet.Nodes.Values.Any(other => other != node && !profile.Key.IsEmpty && other.Profile.Key == profile.Key)
            ? Transition.Refused(fleet, "Another server has the same key.")
            : Transition.Accepted(fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node.WithReportedProfile(profile)) });
    }

    /// <summary>A voter passes on what a server said that does not vote: about itself, and what it sees.</summary>
    public static Transition Relay(FleetData fleet, RelayReport relay, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(relay.Node, out FleetNode? node) || fleet.Membership.Votes(node))
        {
            return Transition.Refused(fleet, "The forwarded report is from a server that is not registered, or from a voter.");
        }

        if (CommandTable.Find(relay.ReportCase) is { Report: { } report } row
            && (!report.NeedsActivation || CommandKinds.IsAgreed(fleet, row.Kind))
            && report.Unwrap(relay) is var command
            && report.MayApply(node, command))
        {
            return row.Apply(fleet, command, origin with { Proposer = node.RaftId });
        }

        return Transition.Refused(fleet,
            "The report has another server's key or a certificate, or this version does not support the report type.");
    }

    /// <summary>The leader tells who votes.</summary>
    public static Transition SetVoters(FleetData fleet, SetVoters voters, CommandOrigin origin, ulong standby = 0)
    {
        ImmutableSortedSet<ulong> ids = [.. voters.RaftIds];
        if (ids.IsEmpty || ids.Contains(0) || ids.Count > FleetLimits.Nodes)
        {
            return Transition.Refused(fleet, "The list of voters is empty or too long, or contains the Raft ID 0.");
        }

        FleetData next = fleet with
        {
            Membership = fleet.Membership with
            {
                Voters = ids, Standby = standby, HighestId = Math.Max(fleet.Membership.HighestId, ids.Max),
            },
            Nodes = fleet.Nodes.SetItems(fleet.Nodes
                .Where(node => node.Value.SummonedUnixMs != 0 && ids.Contains(node.Value.RaftId))
                .Select(node => KeyValuePair.Create(node.Key, node.Value with { SummonedUnixMs = 0 }))),
        };

        // The first time nobody's vote is news.
        ImmutableSortedSet<ulong> before = fleet.Membership.Voters.IsEmpty ? ids : fleet.Membership.Voters;
        (ImmutableSortedSet<ulong> voted, ImmutableSortedSet<ulong> vote) = (before.Remove(fleet.Membership.Standby), ids.Remove(standby));
        next = Tell(KeepAdmitted(next, before.Except(ids)), vote.Except(voted), IncidentKind.VoteGiven);
        return Transition.Accepted(Tell(next, voted.Except(vote), IncidentKind.VoteTaken));

        FleetData Tell(FleetData told, ImmutableSortedSet<ulong> changed, IncidentKind kind) => changed
            .Select(fleet.NodeByRaftId)
            .OfType<FleetNode>()
            .Aggregate(told, (all, node) => all.WithIncident(kind, origin.TimeUnixMs, node.Name, node.Address));
    }

    /// <summary>An operator vouches for servers. Whether the certificates are in order, the voter has checked that he asked.</summary>
    public static Transition Admit(FleetData fleet, AdmitNodes admit)
    {
        if (admit.Admissions.Count == 0 || admit.Admissions.FirstOrDefault(one => !fleet.Nodes.ContainsKey(one.Node)) is not null)
        {
            return Transition.Refused(fleet, "A server that is to be admitted is not registered.");
        }

        if (admit.Admissions.FirstOrDefault(one => fleet.Nodes[one.Node].IsBehindNat) is { } hidden)
        {
            return Transition.Refused(fleet, $"{hidden.Node} cannot be a voter: it is behind NAT.");
        }

        if (admit.Admissions.FirstOrDefault(one => fleet.Nodes[one.Node].IsEntry) is { } entry)
        {
            return Transition.Refused(fleet, $"{entry.Node} cannot be a voter: it is an entry server, which must hold no secrets.");
        }

        return admit.Admissions.Any(one => one.Certificate.Length is 0 or > FleetLimits.CertificateLength || one.Revocation.Length is 0 or > FleetLimits.CertificateLength)
            ? Transition.Refused(fleet, $"A certificate and its revocation have at most {FleetLimits.CertificateLength} characters each.")
            : Transition.Accepted(fleet with
            {
                Membership = fleet.Membership with
                {
                    Admissions = fleet.Membership.Admissions.SetItems(admit.Admissions.Select(one => KeyValuePair.Create(one.Node, Admission.From(one)))),
                },
            });
    }

    /// <summary>An operator says that servers which a backup has brought back are still his.</summary>
    public static Transition Confirm(FleetData fleet, ConfirmNodes confirm) =>
        confirm.Names.FirstOrDefault(name => !fleet.Membership.Unconfirmed.Contains(name)) is { } other
            ? Transition.NotFound(fleet,
                $"{FleetRules.ToText(other)} is not a server that awaits confirmation after a restore. See 'nexaloak status'.")
            : Transition.Accepted(fleet with
            {
                Membership = fleet.Membership with { Unconfirmed = confirm.Names.Count == 0 ? FleetMembership.None.Unconfirmed : fleet.Membership.Unconfirmed.Except(confirm.Names) },
            });

    /// <summary>The leader wants an admitted server to vote, or no longer.</summary>
    public static Transition Summon(FleetData fleet, SummonNode summon, CommandOrigin origin)
    {
        if (!fleet.Nodes.TryGetValue(summon.Name, out FleetNode? node) || !fleet.Membership.Admissions.ContainsKey(summon.Name))
        {
            return Transition.Refused(fleet, "Only an admitted server can become a voter. Run 'nexaloak servers admit' first.");
        }

        return Transition.Accepted(fleet with
        {
            Nodes = fleet.Nodes.SetItem(node.Name, node with { SummonedUnixMs = summon.IsOver ? 0 : origin.TimeUnixMs }),
        });
    }

    // Whoever loses a vote still has the certificate: it may vote again, and the certificate has to be revoked when the server is removed.
    private static FleetData KeepAdmitted(FleetData fleet, ImmutableSortedSet<ulong> gone) => fleet with
    {
        Membership = fleet.Membership with
        {
            Admissions = fleet.Membership.Admissions.AddRange(fleet.Nodes.Values
                .Where(node => gone.Contains(node.RaftId) && node.Profile.Certificate.Length > 0 && !fleet.Membership.Admissions.ContainsKey(node.Name))
                .Select(node => KeyValuePair.Create(node.Name, new Admission(node.Profile.Certificate, node.Profile.Revocation)))),
        },
    };

    /// <summary>True for a short text on one line, such as "nl" or "Hetzner", or none.</summary>
    public static bool IsLabel(string text) => text.Length <= FleetLimits.NameLength && FleetRules.IsText(text);
}
