using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with servers.</summary>
internal static class ServerFindings
{
    /// <summary>One finding for each kind of trouble, with all servers that have it.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        List<ServerSummary> back = [.. In(ServerState.Crashed).Where(server => fleet.Nodes[server.Name].Control == ControlState.Reachable)];
        List<ServerSummary> rented = fleet.Machines.Limits is null ? [] : [.. In(ServerState.Crashed).Except(back).Where(server => fleet.Machines.Of(server.Name) is not null)];
        List<ServerSummary> answering = [.. In(ServerState.Down).Where(server => ServerReview.IsServiceBack(fleet, server.Name))];
        List<ServerSummary> faulty = [.. In(ServerState.Down).Where(server => CheckFindings.FaultOf(fleet, server.Name) is not null)];
        return
        [
            .. Find([.. In(ServerState.Crashed).Except(back).Except(rented)], crashed => Crashed(fleet, crashed)),
            .. Find(rented, crashed => Replaced(fleet, crashed)),
            .. Find([.. In(ServerState.Down).Except(answering).Except(faulty)], down => Down(fleet, view, down)),
            .. CheckFindings.Faults(fleet, faulty),
            .. Find(In(ServerState.Silent), silent => Silent(fleet, silent)),
            .. Find(In(ServerState.Unknown), Missing),
            .. Find([.. back, .. answering, .. In(ServerState.New)], tested => Tested(fleet, tested)),
        ];

        // One that was just rented is silent at first, which calls for nobody.
        List<ServerSummary> In(ServerState state) => [.. servers.Where(server => server.State == state && !fleet.Machines.IsTested(server.Name))];
    }

    /// <summary>The names of servers, as part of a sentence.</summary>
    public static string Names(IReadOnlyList<ServerSummary> servers) => Words.List([.. servers.Select(server => server.Name)]);

    /// <summary>"is" or "are".</summary>
    public static string Are(IReadOnlyList<ServerSummary> servers) => servers.Count == 1 ? "is" : "are";

    private static IEnumerable<Verdict> Find(List<ServerSummary> servers, Func<List<ServerSummary>, Verdict> word) => servers.Count == 0 ? [] : [word(servers)];

    private static Verdict Crashed(FleetData fleet, List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        $"{Names(servers)} {Have(servers)} crashed",
        Since(servers),
        Whereabouts(fleet, servers),
        $"Repair {Names(servers)}, or restart nexaloak and the VPN service there.");

    private static Verdict Replaced(FleetData fleet, List<ServerSummary> servers) => new(
        VerdictLevel.Handled,
        $"{Names(servers)} {Have(servers)} crashed",
        Since(servers),
        $"{Whereabouts(fleet, servers)} The fleet provisions a replacement if the outage continues.",
        Findings.NothingToDo);

    private static Verdict Down(FleetData fleet, NodeView view, List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        $"The VPN service of {Names(servers)} is down",
        Since(servers),
        Whereabouts(fleet, servers),
        VpnFindings.AwaitsFirstDocument(fleet, view) ? VpnFindings.SetFirstDocument : RemedyForDown(fleet, view, servers));

    // A restart does not help a server that cannot build its config.
    private static string RemedyForDown(FleetData fleet, NodeView view, List<ServerSummary> servers)
    {
        string? ErrorOf(ServerSummary server) => server.IsEntry
            ? $"Run 'nexaloak doctor' on the entry server {server.Name}, and allow connections to it from abroad."
            : VpnFindings.ConfigErrorOf(fleet, view, server.Name);
        List<ServerSummary> configured = [.. servers.Where(server => ErrorOf(server) is null)];
        IEnumerable<string?> errors = servers.Except(configured).Select(ErrorOf);
        List<ServerSummary> failed =
            [.. configured.Where(server => fleet.Services.GetValueOrDefault(server.Name) is not { IsStopped: true })];
        IEnumerable<string?> remedies = errors.Concat(configured.Except(failed)
            .Select(server => $"An operator has stopped the VPN service of {server.Name}: run 'nexaloak vpn start {server.Name}'."));
        return string.Join(' ', failed.Count == 0 ? remedies : remedies.Append($"Restart the VPN service of {Names(failed)}."));
    }

    private static Verdict Silent(FleetData fleet, List<ServerSummary> servers)
    {
        // The others may disagree, or not have said anything yet.
        List<ServerSummary> serving = [.. servers.Where(server => ServiceElectorate.Judge(fleet, server.Name) == ServiceState.Up)];
        return new Verdict(
            VerdictLevel.NeedsYou,
            $"The fleet has lost contact with {Names(servers)}",
            Since(servers),
            Whereabouts(fleet, servers) + (serving.Count == 0 ? "" : $" The VPN service of {Names(serving)} answers."),
            servers.TrueForAll(server => fleet.Membership.Unconfirmed.Contains(server.Name))
                ? $"After the restore, confirm {Names(servers)} with 'nexaloak confirm'."
                : $"Check nexaloak and the network of {Names(servers)}.");
    }

    private static Verdict Missing(List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou, $"{Names(servers)} {Have(servers)} never reported", 0, "", $"Start nexaloak on {Names(servers)}.");

    private static Verdict Tested(FleetData fleet, List<ServerSummary> servers)
    {
        // The domain never names those that only others lead to.
        List<ServerSummary> hidden = [.. servers.Where(server => fleet.Nodes[server.Name].IsBehindNat)];
        List<ServerSummary> shown = [.. servers.Except(hidden)];
        string domain = shown.Count == 0 ? "" : $"{Names(shown)} will be published in DNS after passing the test.";
        string relays = hidden.Count == 0
            ? ""
            : $"Users are relayed to {Names(hidden)} once a test connection has reached {(hidden.Count == 1 ? "it" : "them")}.";
        return new Verdict(VerdictLevel.Handled, $"{Names(servers)} {Are(servers)} being tested", Since(servers), $"{domain} {relays}".Trim(), Findings.NothingToDo);
    }

    private static string Whereabouts(FleetData fleet, List<ServerSummary> servers)
    {
        List<ServerSummary> inside = [.. servers.Where(server => server.IsPublished)];
        List<ServerSummary> outside = [.. servers.Where(server => !server.IsPublished && !server.IsByHand)];
        List<ServerSummary> byHand = [.. servers.Where(server => server.IsByHand)];
        bool hasOthers = fleet.Published.Keys.Concat(fleet.Names.Found.Select(found => found.Address))
            .Any(address => fleet.NodeByAddress(address) is not { } node || NodeConditions.Of(fleet, node) is not (NodeCondition.Crashed or NodeCondition.ServiceDown));
        string users = hasOthers ? ": users are sent to the other servers" : ", which has no working server for users";
        string left = outside.Count == 0 ? "" : $"{Names(outside)} {Are(outside)} removed from DNS{users}.";
        string stays = inside.Count == 0 ? "" : $"{Names(inside)} {Are(inside)} still in DNS.";
        string shown = byHand.Count == 0 ? "" : $"{Names(byHand)} {Are(byHand)} still in DNS through an unmanaged record.";
        return string.Join(' ', new[] { left, stays, shown }.Where(text => text.Length > 0));
    }

    private static long Since(List<ServerSummary> servers) => servers.Min(server => server.SinceUnixMs);

    private static string Have(List<ServerSummary> servers) => servers.Count == 1 ? "has" : "have";
}
