using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>
/// Judges the paths after an inbound's first. Where the inbound works and such a path does not, the cause lies in the path's settings or
/// its proxy, so the finding names the path and not the server. Pure functions.
/// </summary>
internal static class FurtherPaths
{
    /// <summary>One finding for each path that fails on a working server.</summary>
    public static IEnumerable<Verdict> Findings(FleetData fleet, OfferedLink[] links, long nowUnixMs) =>
        from link in links
        let failures = FailuresOf(fleet, link.Server!, nowUnixMs)
        where failures.Length > 0
        let id = link.Path.ToId()
        let servers = Message.List([.. failures.Select(failure => failure.Server)])
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("path_fails", $"The path {id:id} of the inbound {link.Inbound:inbound} fails on {servers:servers}"),
            failures.Min(failure => failure.SinceUnixMs),
            Message.Of("path_fails_alone", $"The inbound itself works, but this path does not: {failures[0].Reason:error}."),
            link.Path.Port is { } port
                ? Message.Of(
                    "start_path_proxy",
                    $"Start your own proxy on port {port:port} and open that port, or remove the path with {Advised.RemovePath(id):remove}."
                )
                : Message.Of("replace_path", $"Remove the path with {Advised.RemovePath(id):remove}, and add one with other settings.")
        ).As(FindingKind.Reach, failures.Select(failure => failure.Server));

    /// <summary>Whether the path fails on every working server, so that its link is useless.</summary>
    public static bool IsDead(FleetData fleet, ClientServer path, long nowUnixMs) =>
        FailuresOf(fleet, path, nowUnixMs).Length is > 0 and var count && count == ClosedPaths.Working(fleet).Count();

    /// <summary>Whether a closed port of the path is reported here. Its cause may be a missing proxy instead of a firewall.</summary>
    public static bool HasOwnPort(ClientServer path) => path.Source is { Number: > 1, Port: not null };

    // During a rollout, a server may number its paths differently.
    private static Failure[] FailuresOf(FleetData fleet, ClientServer path, long nowUnixMs) =>
        PathChecks.IsFurther(path.CheckName)
            ?
            [
                .. ClosedPaths
                    .Working(fleet)
                    .Where(node => fleet.DocumentOn(node.Name).Version == fleet.Vpn.Version)
                    .Select(node => FailureOn(fleet, node, path, nowUnixMs))
                    .OfType<Failure>(),
            ]
            : [];

    private static Failure? FailureOn(FleetData fleet, FleetNode node, ClientServer path, long nowUnixMs)
    {
        CheckResult[] failures = [.. fleet.ChecksOf(node.Name).BlockingFailures(result => result.IsFailure)];
        CheckResult? own = Array.Find(failures, result =>
            result.Inbound == path.CheckName
            && CheckFindings.HasLasted(result, nowUnixMs)
            && !failures.Any(inbound => Explains(inbound, result))
        );
        return own is not null ? new Failure(node.Name, own.Detail, own.SinceUnixMs)
            : HasOwnPort(path) && path.IsClosedOn(fleet.PathsOf(node.Name))
                ? new Failure(node.Name, $"port {path.PortName} is closed from outside", 0)
            : null;

        // A failure that the inbound or the whole server has too gets its own finding.
        bool Explains(CheckResult other, CheckResult result) =>
            other.Inbound.Length == 0 || (other.Inbound == path.Source.Inbound && other.Target == result.Target);
    }

    private sealed record Failure(string Server, string Reason, long SinceUnixMs);
}
