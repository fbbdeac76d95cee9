using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>Findings about changes of address.</summary>
internal static class AddressFindings
{
    private const long VerificationMs = 45_000;
    private const long ReconnectionMs = 15_000;

    // What a change of address looks like if the server cannot detect or report it.
    private static readonly string?[] Symptoms =
    [
        "servers_crashed",
        "vpn_down",
        "contact_lost",
        "no_majority",
        "voter_lost",
        "test_not_passed",
    ];

    /// <summary>One finding for each address that waits for its verification.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        from node in fleet.Nodes.Values
        let request = node.Requested
        where request is not null
        select new Wait(
            Message.Of("address_changing", $"{node.Name:server} is moving to {request.Address:address}"),
            request.SinceUnixMs,
            Message.Of("address_verifying", $"The leader checks that {node.Name:server} answers there."),
            VerificationMs,
            RemedyFor(fleet, node, request.Address)
        )
            .At(nowUnixMs)
            .As(FindingKind.Contact, node.Name);

    /// <summary>The finding of a member that hears its leader but does not catch up, while nothing answers at that address.</summary>
    public static Verdict? UnreachedLeader(FleetData fleet, NodeView view) =>
        view.Leader is { } name
        && name != view.Name
        && fleet.Nodes.TryGetValue(name, out FleetNode? leader)
        && view.Sightings.GetValueOrDefault(name) is { State: ServiceState.Down }
        && view.NowUnixMs - view.StartOf(ObservedWaits.CatchingUp) >= ReconnectionMs
            ? new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("leader_unreached", $"The leader {name:server} is running, but does not answer at {leader.Address:address}"),
                view.StartOf(ObservedWaits.CatchingUp),
                Message.Of("serves_outdated", $"{view.Name:server} keeps serving, but its status and its subscriptions are out of date."),
                Message.Of(
                    "locate_leader",
                    $"If {name:server} has a new IP address, run {Advised.SetAddress(name):set}. Otherwise check its firewall, and run "
                        + $"'nexaloak doctor' there."
                )
            )
            : null;

    /// <summary>What to do about an address that the leader does not accept.</summary>
    public static Message RemedyFor(FleetData fleet, FleetNode node, string address) =>
        fleet.NodeByAddress(address) is { } owner && owner.Name != node.Name
            ? Message.Of(
                "address_taken",
                $"The fleet still lists {owner.Name:server} at {address:address}. Start that server, give it its new address with "
                    + $"{Advised.CorrectAddress():correct}, or remove it."
            )
            : Message.Of(
                "address_unverified",
                $"Check that nexaloak is running on {node.Name:server}, and that TCP port {FleetEndpoints.PortOf(fleet, node):port} of "
                    + $"{address:address} is open and leads to it. If the address is wrong, correct it with "
                    + $"{Advised.CorrectAddress():correct}."
            );

    /// <summary>Names the command in the first finding that a changed public address would explain.</summary>
    public static IEnumerable<Verdict> WithHint(FleetData fleet, IEnumerable<Verdict> findings)
    {
        List<Verdict> all = [.. findings];
        int first = all.FindIndex(finding =>
            finding.Level == VerdictLevel.NeedsYou
            && Symptoms.Contains(finding.Problem.Code)
            && !(finding.Kind is FindingKind.Service && finding.Servers.All(IsExplained))
        );

        // An exit node behind NAT connects again from its new address, and is then tested in vain at the old one.
        if (
            first < 0
            && fleet.Nodes.Values.Any(node =>
                fleet.Server(node).IsRecovering && ServiceElectorate.Judge(fleet, node.Name) == ServiceState.Down
            )
        )
        {
            first = all.FindIndex(finding => finding.Problem.Code == "servers_tested");
        }

        if (first >= 0 && !fleet.Published.IsEmpty && fleet.Nodes.Values.Any(node => AddressRanges.IsPublic(node.Address)))
        {
            Message hint = Message.Of("address_hint", $"If servers have new IP addresses, name them all in {Advised.SetAddresses():set}.");
            all[first] = all[first] with
            {
                Remedy = all[first].Level == VerdictLevel.Handled ? hint : Message.Join(" ", all[first].Remedy, hint),
            };
        }

        return all;

        bool IsExplained(string server) =>
            fleet.Services.GetValueOrDefault(server) is { IsStopped: true } || CheckFindings.RestartIfHung(fleet, server) is not null;
    }
}
