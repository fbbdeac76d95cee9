using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>What the status and the alerts say about end-to-end checks.</summary>
internal static class CheckFindings
{
    /// <summary>Longer than an engine's restart, and than the leader needs for a verdict.</summary>
    public const long GraceMs = 20_000;

    /// <summary>One finding for each server that is down because of its checks.</summary>
    public static IEnumerable<Verdict> Faults(FleetData fleet, IEnumerable<ServerSummary> servers) =>
        from server in servers
        let fault = FaultOf(fleet, server.Name)
        where fault is not null
        select Fault(fleet, server, fault);

    /// <summary>The finding for a server that is down because of a check.</summary>
    public static Verdict Fault(FleetData fleet, ServerSummary server, CheckFault fault) =>
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("check_fails", $"{server.Name:server} fails the {fault.StageName:check} check"),
            server.SinceUnixMs,
            server.IsPublished
                ? Message.Of("fault_in_dns", $"On {server.Name:server}, {fault.Detail:error}. It is still in DNS.")
                : Message.Of("fault_out_of_dns", $"On {server.Name:server}, {fault.Detail:error}. It is out of DNS."),
            fleet.Server(fleet.Nodes[server.Name]).Role == ServerRole.Entry && fault.Stage is CheckStage.Engine
                ? Message.Of(
                    "install_haproxy",
                    $"Install HAProxy on {server.Name:server} with 'apt-get install haproxy', or see {Advised.ShowLog(server.Name):show}."
                )
                : AwaitRollback(fleet, [server.Name])
                    ?? RestartIfHung(fleet, server.Name)
                    ?? (
                        fault.Detail.Contains("accepts no connection", StringComparison.Ordinal)
                            ? ServerFindings.OpenPort(fleet, server.Name)
                            : null
                    )
                    ?? Remedy(fault, server.Name, CheckBehind(fault, fleet.ChecksOf(server.Name)))
        ).As(KindOf(fault), server.Name);

    /// <summary>One finding for each lasting failure that has removed no server. Further paths have their own findings.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs, ImmutableArray<ServerSummary> servers)
    {
        List<string> checking =
        [
            .. servers
                .Where(server => server.State == ServerState.Healthy && fleet.Server(fleet.Nodes[server.Name]).RunsEngine)
                .Select(server => server.Name)
                .Where(name => !fleet.ChecksOf(name).Results.IsEmpty),
        ];
        return OfTargets(fleet, nowUnixMs, checking).Concat(OfReserves(fleet, nowUnixMs, checking));
    }

    private static IEnumerable<Verdict> OfTargets(FleetData fleet, long nowUnixMs, List<string> checking) =>
        from name in checking
        from result in fleet.ChecksOf(name).Results
        where result.IsFailure && !IsRequestOfReserve(result) && IsReported(result, nowUnixMs)
        group (Name: name, Result: result) by result.Target into failures
        let names = failures.Select(failure => failure.Name).Distinct().ToList()
        let first = failures.First().Result
        let isEverywhere = names.Count == checking.Count
        where isEverywhere || failures.Any(failure => !HasAlternative(fleet.ChecksOf(failure.Name), failure.Result))
        let place = isEverywhere ? Message.Of("all_servers", $"all servers") : Message.List(names)
        select new Verdict(
            VerdictLevel.NeedsYou,
            first.IsRequest
                ? Message.Of(
                    "target_check_fails",
                    $"The {first.Fault.StageName:check} check of {first.Target:target} fails on {place:servers}"
                )
                : Message.Of("check_fails_on", $"The {first.Fault.StageName:check} check fails on {place:servers}"),
            failures.Min(failure => failure.Result.SinceUnixMs),
            Message.Of("no_server_leaves", $"No server leaves DNS for this: {first.Fault.Detail:error}."),
            AwaitRollback(fleet, names)
                ?? RestartIfHung(fleet, names[0])
                ?? Message.Join(" ", Remedy(first.Fault, place, first), SharedCause(first.Stage))
        ).As(KindOf(first.Fault), names);

    private static IEnumerable<Verdict> OfReserves(FleetData fleet, long nowUnixMs, List<string> checking) =>
        from name in checking
        from result in fleet.ChecksOf(name).BlockingFailures(result => IsRequestOfReserve(result) && IsReported(result, nowUnixMs))
        group (Name: name, Result: result) by result.Inbound into failures
        let first = failures.First().Result
        let names = failures.Select(failure => failure.Name).Distinct().ToList()
        let place = Message.List(names)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("reserve_fails", $"The reserve inbound {failures.Key:inbound} fails on {place:servers}"),
            failures.Min(failure => failure.Result.SinceUnixMs),
            Message.Of("no_server_leaves", $"No server leaves DNS for this: {first.Detail:error}."),
            Remedy(first.Fault, place, first)
        ).As(KindOf(first.Fault), names);

    /// <summary>The remedy for a server whose node reports that the engine hangs; otherwise <c>null</c>.</summary>
    public static Message? RestartIfHung(FleetData fleet, string server) =>
        fleet.FindServer(server) is { RunsEngine: true }
        && fleet.Services.GetValueOrDefault(server) is not { IsStopped: true }
        && fleet.ChecksOf(server).Results.Any(result => result.Stage is CheckStage.Engine)
            ? Message.Of(
                "restart_hung_engine",
                $"The engine of {server:server} hangs, and its node restarts it at most every five minutes. "
                    + $"To restart it now, run {Advised.RestartVpn(server):restart}."
            )
            : null;

    /// <summary>The fault that a server is down for; <c>null</c> for none, and if an operator has stopped its service.</summary>
    public static CheckFault? FaultOf(FleetData fleet, string server) =>
        fleet.Services.GetValueOrDefault(server) is { IsStopped: true } ? null : fleet.ChecksOf(server).Fault;

    /// <summary>
    /// A lasting failure that keeps users from a server's engine; <c>null</c> for none. Unlike <see cref="FaultOf"/>, it does not need
    /// another server that passes the check.
    /// </summary>
    public static CheckResult? LastingFailure(FleetData fleet, string server, long nowUnixMs) =>
        fleet.FindServer(server) is { RunsEngine: true } && fleet.Services.GetValueOrDefault(server) is not { IsStopped: true }
            ? fleet
                .ChecksOf(server)
                .BlockingFailures(result => result.AffectsUsers(nowUnixMs) && IsReported(result, nowUnixMs))
                .FirstOrDefault()
            : null;

    /// <summary>Shows a server as down if it fails its checks, although the fleet keeps it in service for lack of a better one.</summary>
    public static ServerSummary WithLastingFailure(FleetData fleet, ServerSummary server, long nowUnixMs) =>
        server.State == ServerState.Healthy && LastingFailure(fleet, server.Name, nowUnixMs) is { } failure
            ? server with
            {
                State = ServerState.Down,
                SinceUnixMs = failure.SinceUnixMs,
                Why = server.IsPublished ? $"failed check: {failure.Fault}" : $"failed check: {failure.Fault}; {server.Why}",
            }
            : server;

    /// <summary>A remark on a server that serves: its first failed check, or else its unchecked inbounds. <c>null</c> for none.</summary>
    public static string? Note(FleetData fleet, string server)
    {
        ImmutableArray<CheckResult> results = fleet.ChecksOf(server).Results;
        List<CheckResult> skipped = [.. results.Where(result => result.Stage == CheckStage.Unchecked)];
        return results.FirstOrDefault(result => result.IsFailure) is { } failure ? $"failed check: {failure.Fault}"
            : skipped.Count > 0 ? $"unchecked: {string.Join("; ", skipped.Select(result => result.Fault.Detail))}"
            : null;
    }

    /// <summary>Whether a failure is older than any that a restart causes.</summary>
    public static bool HasLasted(CheckResult failure, long nowUnixMs) => Math.Abs(nowUnixMs - failure.SinceUnixMs) >= GraceMs;

    private static FindingKind KindOf(CheckFault fault) =>
        fault.Stage is CheckStage.Dns or CheckStage.Egress ? FindingKind.Egress
        : fault.Stage is not CheckStage.Certificate ? FindingKind.Checks
        : fault.Detail.Contains(" expired ", StringComparison.Ordinal) || fault.Detail.Contains("clock", StringComparison.Ordinal)
            ? FindingKind.Validity
        : FindingKind.Trust;

    // The verdict outlasts the failure, so the check may have passed again.
    private static CheckResult? CheckBehind(CheckFault fault, ServerChecks checks) =>
        checks.Results.FirstOrDefault(one => one.Stage == fault.Stage) ?? checks.Results.FirstOrDefault(one => one.IsRequest);

    // No other request fails in an advisory way.
    private static bool IsRequestOfReserve(CheckResult result) => result is { IsFailure: true, IsRequest: true, IsAdvisory: true };

    private static bool IsReported(CheckResult failure, long nowUnixMs) =>
        HasLasted(failure, nowUnixMs) && !PathChecks.IsFurther(failure.Inbound);

    private static bool HasAlternative(ServerChecks checks, CheckResult failure) =>
        failure.IsRequest
        && checks.Results.Any(other => other is { IsRequest: true, Stage: CheckStage.None } && other.Inbound == failure.Inbound);

    // The change is the likeliest cause on servers that worked before it.
    private static Message? AwaitRollback(FleetData fleet, List<string> servers) =>
        fleet.VpnRollout.IsActive
        && servers.TrueForAll(server => fleet.VpnRollout.RunsCandidate(server) && fleet.VpnRollout.Steps[server].ServedBefore)
            ? Message.Of("await_rollback", $"The change that is being rolled out may be the cause. Wait for the result of the rollout.")
            : null;

    private static Message SharedCause(CheckStage stage) =>
        stage is CheckStage.Dns or CheckStage.Egress or CheckStage.Response
            ? Message.Of(
                "check_outbounds",
                $"Check the outbounds and routing in the VPN config. If only the target is down, change detection.checkTargets."
            )
            : "";

    // A server reports the target, so only a valid host of it may become part of a command.
    private static Uri? SiteOf(CheckResult? failure) =>
        Uri.TryCreate(failure?.Target, UriKind.Absolute, out Uri? site)
        && site is { Scheme: "http" or "https", HostNameType: UriHostNameType.Dns or UriHostNameType.IPv4 }
            ? site
            : null;

    private static Message Remedy(CheckFault fault, Message place, CheckResult? failure) =>
        fault.Stage switch
        {
            CheckStage.Certificate => Message.Of(
                "replace_certificate",
                $"Replace the certificate on {place:servers}. If it is intended, set detection.checkCertificates to false."
            ),
            CheckStage.Dns when SiteOf(failure) is { } site => Message.Of(
                "check_resolver",
                $"Run 'getent hosts {site.IdnHost:host}' on {place:servers}. "
                    + $"If it prints no address, correct the DNS resolver in /etc/resolv.conf, and allow outgoing port 53."
            ),
            CheckStage.Egress or CheckStage.Response when SiteOf(failure) is { } site => Message.Of(
                "check_egress",
                $"Run 'curl -v {site.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped):url}' on {place:servers}. "
                    + $"If it gets no answer, allow outgoing connections in the firewall there, or at the hosting company."
            ),
            CheckStage.Users or CheckStage.Dns or CheckStage.Egress or CheckStage.Response => Message.Of(
                "check_log",
                $"Run 'nexaloak doctor' on {place:servers}, and check its log."
            ),
            _ when PathChecks.Concern(fault) => Message.Of(
                "check_path",
                $"Check the reverse proxy and the firewall of {place:servers}, and the path's settings."
            ),
            _ => Message.Of("check_engine", $"Check the VPN engine and the log of {place:servers}."),
        };
}
