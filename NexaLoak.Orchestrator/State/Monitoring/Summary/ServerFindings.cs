using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with servers.</summary>
internal static class ServerFindings
{
    /// <summary>How long the test of a server that works may take, beyond the time for which it must prove itself.</summary>
    public const long TestMs = 5 * TimeSpan.MillisecondsPerMinute;

    private const long ReplacementMs = 30 * TimeSpan.MillisecondsPerMinute;

    /// <summary>One finding for each kind of trouble, with all servers that have it.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view, ImmutableArray<ServerSummary> servers)
    {
        List<string> interrupted = UpgradeFindings.Interrupted(fleet, view);
        servers = servers.RemoveAll(server => interrupted.Contains(server.Name));

        // The fleet replaces a provisioned server, whoever has its address.
        List<ServerSummary> displaced =
        [
            .. In(ServerState.Crashed).Concat(In(ServerState.Down)).Concat(In(ServerState.Silent))
                .Where(server => Strangers.IsAt(fleet, server.Name) && fleet.Machines.Of(server.Name) is null),
        ];
        servers = servers.RemoveRange(displaced);
        List<ServerSummary> back = [.. In(ServerState.Crashed).Where(server => fleet.Server(fleet.Nodes[server.Name]).IsConnected)];
        List<ServerSummary> rented = fleet.Machines.Limits is null ? [] : [.. In(ServerState.Crashed).Except(back).Where(server => fleet.Machines.Of(server.Name) is not null)];
        List<ServerSummary> answering = [.. In(ServerState.Down).Where(server => ServerReview.IsServiceBack(fleet, server.Name))];
        List<ServerSummary> faulty = [.. In(ServerState.Down).Where(server => CheckFindings.FaultOf(fleet, server.Name) is not null)];
        List<ServerSummary> starting =
            [.. In(ServerState.Down).Except(answering).Where(server => StartupFindings.IsStarting(fleet, view, server.Name))];

        // Their drain has a finding of its own.
        List<ServerSummary> restarting = [.. servers.Where(server => fleet.IsDrainedForRestart(server.Name))];
        return
        [
            .. displaced.Select(server => Displaced(fleet, server).As(FindingKind.Contact, server.Name)),
            .. Find(FindingKind.Contact, [.. In(ServerState.Crashed).Except(back).Except(rented)], crashed => Crashed(fleet, crashed)),
            .. Find(FindingKind.Contact, rented, crashed => Replaced(fleet, view, crashed)),
            .. In(ServerState.Down).Except(answering).Except(faulty).Except(starting).Except(restarting)
                .GroupBy(server => (ServerReview.IsUnheard(fleet, server.Name),
                    fleet.DocumentUses.GetValueOrDefault(server.Name)?.Refusal + EngineFaults.Of(fleet, view, server.Name).Exit))
                .SelectMany(same => Find(FindingKind.Service, [.. same], down => Down(fleet, view, down))),
            .. Find(FindingKind.Service, starting, joined => StartupFindings.Of(fleet, view, joined)),
            .. CheckFindings.Faults(fleet, faulty),
            .. Find(FindingKind.Contact, In(ServerState.Silent), silent => Silent(fleet, silent)),
            .. Find(FindingKind.Contact, In(ServerState.Unknown), Missing),
            .. back.Concat(answering).Concat(In(ServerState.New)).GroupBy(server => Tested(fleet, view, [server]).Level)
                .SelectMany(same => Find(FindingKind.Reach, [.. same], tested => Tested(fleet, view, tested))),
        ];

        // One that was just rented is silent at first, which calls for nobody.
        List<ServerSummary> In(ServerState state) => [.. servers.Where(server => server.State == state && !fleet.Machines.IsTested(server.Name))];
    }

    /// <summary>The names of servers, as part of a sentence.</summary>
    public static Message Names(IReadOnlyList<ServerSummary> servers) => Message.List([.. servers.Select(server => server.Name)]);

    /// <summary>"is" or "are".</summary>
    public static string Are(IReadOnlyList<ServerSummary> servers) => servers.Count == 1 ? "is" : "are";

    private static IEnumerable<Verdict> Find(FindingKind kind, List<ServerSummary> servers, Func<List<ServerSummary>, Verdict> word) =>
        servers.Count == 0 ? [] : [word(servers).As(kind, servers.Select(server => server.Name))];

    private static Verdict Crashed(FleetData fleet, List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        Message.Of("servers_crashed", $"{Names(servers):servers} {Have(servers)} crashed"),
        Since(servers),
        Whereabouts(fleet, servers),
        Message.Of("repair_servers",
            $"Repair {Names(servers):servers}, or restart nexaloak and the VPN service there. If both run, check the network. "
                + $"If a server is lost for good, run {Advised.RemoveServer():remove}."));

    private static Verdict Displaced(FleetData fleet, ServerSummary server) => new(
        VerdictLevel.NeedsYou,
        Message.Of("stranger_at_address", $"Another machine answers at the address of {server.Name:server}"),
        fleet.Services[server.Name].StrangerSinceUnixMs,
        Message.Join(" ",
            Message.Of("stranger_found", $"The VPN port at {server.Address:address} does not present the fleet's certificate."),
            Whereabouts(fleet, [server])),
        Message.Of("name_new_address",
            $"Start {server.Name:server} if it is off. If it does not report a new address within a minute, run "
                + $"{Advised.SetAddress(server.Name):set}."));

    private static Verdict Replaced(FleetData fleet, NodeView view, List<ServerSummary> servers) => new Wait(
        Message.Of("servers_crashed", $"{Names(servers):servers} {Have(servers)} crashed"),
        Since(servers),
        Message.Join(" ", Whereabouts(fleet, servers),
            Message.Of("replacement_planned", $"The fleet provisions a replacement if the outage continues.")),
        view.ProvisionAfterMs + ReplacementMs,
        Message.Of("repair_or_replace",
            $"Repair {Names(servers):servers}, or run {Advised.ReplaceServer():replace}. {Advised.ShowClouds():show} shows what holds up "
                + $"an order."))
    {
        OverdueProblem = Message.Of("crashed_not_replaced", $"{Names(servers):servers} {Have(servers)} crashed, without a replacement"),
    }.At(view.NowUnixMs);

    private static Verdict Down(FleetData fleet, NodeView view, List<ServerSummary> servers)
    {
        Message problem = Message.Of("vpn_down", $"The VPN service of {Names(servers):servers} is down");
        Message remedy = RemedyForDown(fleet, servers);
        long limitMs = servers.TrueForAll(server => OpenPort(fleet, server.Name) is not null)
            ? CheckFindings.GraceMs
            : VpnFindings.RestartMs;
        var wait = new Wait(problem, Since(servers), Whereabouts(fleet, servers), limitMs, remedy) { OverdueProblem = problem };
        if (ServerReview.IsUnheard(fleet, servers[0].Name))
        {
            // A new leader judges nobody by silence at first.
            long since = view.StartOf(ObservedWaits.FirstReport(servers[0].Name));
            return (wait with { SinceUnixMs = since, LimitMs = CheckFindings.GraceMs }).At(view.NowUnixMs);
        }

        Message advice = Message.Of("await_restart", $"By default, a node restarts a failed engine itself, so give it a minute first.");
        return servers.TrueForAll(server => MayRestart(fleet, server))
            ? (wait with { Advice = advice }).At(view.NowUnixMs)
            : new Verdict(VerdictLevel.NeedsYou, problem, wait.SinceUnixMs, wait.Action, remedy);
    }

    private static bool MayRestart(FleetData fleet, ServerSummary server) =>
        !server.IsEntry && fleet.Services.GetValueOrDefault(server.Name) is not { IsStopped: true }
        && fleet.ChecksOf(server.Name).Results.Any(result => result is { Target: CheckResult.Engine, Detail: not CheckResult.HungAgain });

    /// <summary>The remedy if no other finding explains the outage.</summary>
    public static Message RemedyForDown(FleetData fleet, List<ServerSummary> servers)
    {
        Message? ErrorOf(ServerSummary server) => server.IsEntry
            ? Message.Of("check_entry",
                $"Run 'nexaloak doctor' on the entry server {server.Name:server}, and allow connections to it from abroad.")
            : CheckFindings.RestartIfHung(fleet, server.Name) ?? OpenPort(fleet, server.Name);
        List<ServerSummary> configured = [.. servers.Where(server => ErrorOf(server) is null)];
        IEnumerable<Message> errors = servers.Select(ErrorOf).OfType<Message>();
        List<ServerSummary> failed =
            [.. configured.Where(server => fleet.Services.GetValueOrDefault(server.Name) is not { IsStopped: true })];
        IEnumerable<Message> remedies = errors.Concat(configured.Except(failed)
            .Select(server => VpnFindings.StartService(fleet, server.Name)));
        return Message.Join(" ", failed.Count == 0
            ? remedies
            : remedies.Append(Message.Of("restart_vpn",
                $"Restart the VPN service of {Names(failed):servers}. If the service runs, check that no firewall closes its port."
                    + $"{Advised.RestartVpn([.. failed.Select(server => server.Name)]):restart}")).Append(UpgradeFindings.RollBack));
    }

    /// <summary>The remedy for a closed port of an engine that passes a request, such as the server's own over loopback.</summary>
    public static Message? OpenPort(FleetData fleet, string server) =>
        fleet.ChecksOf(server) is { IsInconclusive: false } checks
        && checks.Results.Any(one => one is { IsRequest: true, Stage: CheckStage.None })
        && fleet.Server(fleet.Nodes[server]).IsConnected && fleet.Services.GetValueOrDefault(server) is { IsDown: true, IsStopped: false }
            ? Message.Of("open_vpn_port",
                $"The engine of {server:server} works, but port {fleet.Nodes[server].ServicePort:port} is closed. Run 'nexaloak doctor' "
                    + $"there for the command that opens it, or open it at the hosting company.")
            : null;

    private static Verdict Silent(FleetData fleet, List<ServerSummary> servers)
    {
        // The others may disagree, or not have said anything yet.
        List<ServerSummary> serving = [.. servers.Where(server => ServiceElectorate.Judge(fleet, server.Name) == ServiceState.Up)];
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("contact_lost", $"The fleet has lost contact with {Names(servers):servers}"),
            Since(servers),
            Message.Join(" ", Whereabouts(fleet, servers),
                serving.Count == 0 ? "" : Message.Of("vpn_answers", $"The VPN service of {Names(serving):servers} answers.")),
            Message.Of("check_servers", $"Run 'systemctl restart nexaloak' on {Names(servers):servers}, or repair the network."));
    }

    private static Verdict Missing(List<ServerSummary> servers) => new(
        VerdictLevel.NeedsYou,
        Message.Of("never_reported",
            $"{Names(servers):servers} {Have(servers)} never reported"), 0, "",
                Message.Of("start_nexaloak", $"Start nexaloak on {Names(servers):servers}."));

    // It is overdue as soon as one of the tests is.
    private static Verdict Tested(FleetData fleet, NodeView view, List<ServerSummary> servers)
    {
        // The domain never names those that only others lead to.
        List<ServerSummary> hidden = [.. servers.Where(server => !fleet.Server(fleet.Nodes[server.Name]).HasPublicAddress)];
        List<ServerSummary> shown = [.. servers.Except(hidden).Where(server => !server.IsPublished)];
        Message domain = shown.Count == 0 ? "" :
            Message.Of("published_after_test", $"{Names(shown):servers} will be published in DNS after passing the test.");
        Message relays = hidden.Count == 0
            ? ""
            : Message.Of("relayed_after_test",
                $"Users are relayed to {Names(hidden):servers} once a test connection has reached {(hidden.Count == 1 ? "it" : "them")}.");
        (long since, long limit) = servers.Select(server => TestOf(fleet, view, server)).MinBy(test => test.SinceUnixMs + test.LimitMs);
        return new Wait(
            Message.Of("servers_tested", $"{Names(servers):servers} {Are(servers)} being tested"),
            since,
            Message.Join(" ", domain, relays, Whereabouts(fleet, [.. servers.Except(hidden).Except(shown)])),
            limit,
            Message.Of("check_vpn_port",
                $"Run 'nexaloak doctor' on {Names(servers):servers}, and open the VPN port in the provider's firewall."))
        {
            OverdueProblem = Message.Of("test_not_passed", $"{Names(servers):servers} {Have(servers)} not passed the connection test"),
        }.At(view.NowUnixMs);
    }

    private static (long SinceUnixMs, long LimitMs) TestOf(FleetData fleet, NodeView view, ServerSummary server) => server.State switch
    {
        ServerState.Down => (view.StartOf(ObservedWaits.Recovery(server.Name)), view.MaxRecoveryMs + TestMs),
        ServerState.Crashed => (fleet.Nodes[server.Name].ControlSinceUnixMs, view.RecoveryMs + TestMs),

        // A server is tested again when its address changes.
        _ => (Math.Max(server.SinceUnixMs, fleet.Nodes[server.Name].HealthSinceUnixMs), TestMs),
    };

    private static Message Whereabouts(FleetData fleet, List<ServerSummary> servers)
    {
        List<ServerSummary> inside = [.. servers.Where(server => server.IsPublished)];
        List<ServerSummary> outside = [.. servers.Where(server => !server.IsPublished && !server.IsByHand)];
        List<ServerSummary> byHand = [.. servers.Where(server => server.IsByHand)];
        bool hasOthers = fleet.Published.Keys.Concat(fleet.Names.Found.Select(found => found.Address))
            .Any(address => fleet.NodeByRecord(address) is not { } node
                || fleet.Server(node).Condition is not (NodeCondition.Crashed or NodeCondition.ServiceDown));
        Message left = outside.Count == 0 ? ""
            : outside.TrueForAll(server => Disclosure.IsPrivate(fleet, fleet.Nodes[server.Name])) ? ContainmentReview.UsersMove
            : hasOthers ? Message.Of("removed_from_dns",
                $"{Names(outside):servers} {Are(outside)} removed from DNS: users are sent to the other servers.")
            : Message.Of("dns_without_servers",
                $"{Names(outside):servers} {Are(outside)} removed from DNS, which has no working server for users.");
        Message stays = inside.Count == 0 ? "" : Message.Of("still_in_dns", $"{Names(inside):servers} {Are(inside)} still in DNS.");
        Message shown = byHand.Count == 0 ? "" :
            Message.Of("in_dns_unmanaged", $"{Names(byHand):servers} {Are(byHand)} still in DNS through an unmanaged record.");
        return Message.Join(" ", left, stays, shown);
    }

    private static long Since(List<ServerSummary> servers) => servers.Min(server => server.SinceUnixMs);

    private static string Have(List<ServerSummary> servers) => servers.Count == 1 ? "has" : "have";
}
